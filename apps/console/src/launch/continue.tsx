import type { Quota } from '@aepkit/activity';
import type { Session } from '@aepkit/api';
import { useId, useState } from 'preact/hooks';

import { agentName } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { api } from '../data/source.js';
import { Button } from '../ui/button.js';
import { Await } from '../ui/states.js';
import { useLaunch } from './launches.js';
import { rankAgents } from './quotas.js';
import {
  AgentChoice,
  openStartedSession,
  PromptField,
  SessionSummary,
  StartDialog,
  useDraft,
} from './start-dialog.js';

/**
 * The dialog for handing a session off to another agent. `agent` is preselected if it's available.
 */
export function ContinueDialog(props: { session: Session; agent?: string }) {
  const { session, agent: preferredAgent } = props;
  const { sessionId } = session;
  const id = useId();
  const [quotas] = useState(() => {
    const isCurrent = (quota: Quota): number => Number(quota.agent === session.agent);
    return rankAgents().sort((a, b) => isCurrent(a) - isCurrent(b));
  });
  const initialQuota = quotas.find((each) => each.agent === preferredAgent) ?? quotas[0];
  const [agent, setAgent] = useState(initialQuota?.agent ?? '');
  const name = agentName(agent);

  const { worktree, canEnd } =
    useLoad('GET /api/sessions/{sessionId}/launch', { sessionId }).data ?? {};
  const handoff = useLoad('GET /api/sessions/{sessionId}/handoff', { sessionId, agent });
  const [draft, setDraft] = useDraft(`continue ${sessionId}`);
  const prompt = draft ?? handoff.data?.text ?? '';

  const starter = useLaunch((startedId) => {
    setDraft();
    openStartedSession(startedId, agent);
  });
  const isReady = !handoff.isStale && prompt.trim() !== '';
  const body = isReady && worktree ? { agent, worktree, prompt, continues: sessionId } : null;
  const onStart = body
    ? () =>
        starter.start(body, (key) => api.call('POST /api/launches', { body: { id: key, ...body } }))
    : undefined;
  return (
    <StartDialog
      title="Continue in another agent"
      note={`Sent to ${name}’s model provider. Known secrets are removed.`}
      action={`Start ${name}`}
      starter={starter}
      onStart={onStart}
    >
      <SessionSummary session={session} />
      <AgentChoice quotas={quotas} value={agent} disabled={starter.isBusy} onChoose={setAgent} />
      <HandoffNote session={session} successor={name} canEnd={canEnd} />
      <Await what="the handoff" loaded={handoff}>
        {({ hasConversation }) => (
          <div class="handoff">
            <p>
              <label for={id}>Handoff</label>
              <span id={`${id}-hint`} class="dim">
                This is exactly what {name} receives. You can edit it.
              </span>
            </p>
            <PromptField
              id={id}
              aria-describedby={`${id}-hint`}
              spellcheck={false}
              readOnly={starter.isBusy}
              value={prompt}
              onText={setDraft}
            />
            {!hasConversation && (
              <p class="dim">This conversation wasn’t saved, so add what {name} needs to know.</p>
            )}
            {draft !== undefined && !starter.isBusy && (
              <Button variant="ghost" onClick={() => setDraft()}>
                Discard edits
              </Button>
            )}
          </div>
        )}
      </Await>
    </StartDialog>
  );
}

/** Explains what happens to the original session after the handoff. */
function HandoffNote(props: { session: Session; successor: string; canEnd: boolean | undefined }) {
  const { session, successor, canEnd } = props;
  if (session.state === 'ended' || canEnd === undefined) return null;
  if (canEnd) return <p class="dim">This session ends once {successor} has started.</p>;
  return (
    <p class="bad">
      aepkit can’t end this session. Quit {agentName(session.agent)} in its terminal, or it could
      overwrite {successor}’s work.
    </p>
  );
}
