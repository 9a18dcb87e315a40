// Dialogs for resuming one session, or every session that a reboot interrupted.
import type { Launch, Session } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { launchOptions } from '../data/launch.js';
import { agentName } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { api } from '../data/source.js';
import { randomId, toggleItem } from '../lib/utils.js';
import { useAction } from '../ui/action.js';
import { announce } from '../ui/announce.js';
import { Await } from '../ui/states.js';
import { pollLaunch, useLaunch } from './launches.js';
import {
  closeLaunchDialog,
  openStartedSession,
  PromptField,
  SessionSummary,
  StartDialog,
  useDraft,
} from './start-dialog.js';

function resume(sessionId: number, body: { id: string; prompt?: string }): Promise<Launch> {
  return api.call('POST /api/sessions/{sessionId}/launch', { sessionId, body });
}

export function ResumeDialog({ session }: { session: Session }) {
  const { sessionId, agent } = session;
  const [text = '', setText] = useDraft(`resume ${sessionId}`);
  const starter = useLaunch((startedId) => {
    setText();
    openStartedSession(startedId, agent);
  });
  const body = text.trim() === '' ? {} : { prompt: text };
  const start = (): void => starter.start(body, (id) => resume(sessionId, { id, ...body }));
  return (
    <StartDialog
      title="Resume session"
      note="Runs in tmux, in a mode that asks for permission."
      action={`Resume in ${agentName(agent)}`}
      starter={starter}
      onStart={start}
    >
      <SessionSummary session={session} />
      <PromptField
        autofocus
        rows={3}
        aria-label="Prompt"
        placeholder="What’s next? (optional)"
        readOnly={starter.isBusy}
        value={text}
        onText={setText}
      />
    </StartDialog>
  );
}

/**
 * Each session gets its own progress banner, since one may stall at a login while the rest start.
 */
export function ReopenDialog() {
  const interrupted = launchOptions.value?.interrupted ?? [];
  const [sessionIds] = useState(interrupted);
  const list = useLoad('GET /api/sessions', { sessionId: sessionIds });
  const [skippedIds, setSkippedIds] = useState<readonly number[]>([]);
  const [launchIds] = useState(() => new Map(sessionIds.map((id) => [id, randomId()])));
  const { run, isBusy, alert } = useAction();

  const loadedIds = list.data?.sessions.map(({ sessionId }) => sessionId) ?? [];
  const selection = [...launchIds].filter(
    ([each]) => loadedIds.includes(each) && !skippedIds.includes(each),
  );
  const reopen = async (): Promise<void> => {
    // Resume in parallel, so that one failure doesn't block the others.
    await Promise.all(
      selection.map(async ([sessionId, id]) => void pollLaunch(await resume(sessionId, { id }))),
    );
    await api.call('DELETE /api/launch-options/interrupted');
    closeLaunchDialog();
    announce(`Reopening ${formatCount(selection.length, 'session')}`);
  };
  return (
    <StartDialog
      title="Reopen interrupted sessions"
      note="Each opens in tmux and waits for your next prompt."
      action={`Reopen ${formatCount(selection.length, 'session')}`}
      starter={{ launch: undefined, isBusy, alert }}
      onStart={selection.length === 0 ? undefined : () => run(reopen)}
    >
      <Await what="these sessions" loaded={list}>
        {({ sessions }) => (
          <fieldset class="stack" aria-label="Sessions" disabled={isBusy}>
            {sessions.map((session) => (
              <label key={session.sessionId} class="option">
                <SessionSummary session={session} />
                <input
                  type="checkbox"
                  checked={!skippedIds.includes(session.sessionId)}
                  onChange={() => setSkippedIds(toggleItem(skippedIds, session.sessionId))}
                />
              </label>
            ))}
          </fieldset>
        )}
      </Await>
    </StartDialog>
  );
}
