import { formatCount } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { aep } from '../data/aep-command.js';
import { offlineReason } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { api } from '../data/source.js';
import { visible } from '../lib/format.js';
import { useAction } from '../ui/action.js';
import { Button } from '../ui/button.js';
import { CopyCommand } from '../ui/copy-command.js';
import { Dialog } from '../ui/dialog.js';
import * as icons from '../ui/icons.js';
import { Agent, ProjectLabel } from '../ui/labels.js';
import { Await, Banner } from '../ui/states.js';

export function InterruptedBanner({ sessionIds }: { sessionIds: readonly number[] }) {
  const [state, setState] = useState<'open' | 'dismissed'>();
  const { run, alert } = useAction();
  if (state === 'dismissed') return null;

  const offline = { disabledReason: offlineReason() };
  const dismiss = () => api.call('DELETE /api/interrupted').then(() => setState('dismissed'));
  const actions = (
    <>
      <Button {...offline} onClick={() => setState('open')}>
        Show…
      </Button>
      <Button
        {...offline}
        variant="ghost"
        icon={icons.x}
        label="Dismiss"
        onClick={() => run(dismiss)}
      />
    </>
  );
  return (
    <>
      <Banner icon={icons.refresh} action={actions}>
        A restart interrupted {formatCount(sessionIds.length, 'session')}.{alert}
      </Banner>
      {state === 'open' && (
        <InterruptedDialog sessionIds={sessionIds} onClose={() => setState(undefined)} />
      )}
    </>
  );
}

function InterruptedDialog(props: { sessionIds: readonly number[]; onClose: () => void }) {
  const list = useLoad('GET /api/sessions', { sessionId: props.sessionIds });
  return (
    <Dialog title="Interrupted sessions" onClose={props.onClose}>
      <p>To reopen a session, run its command in a terminal on the agent’s computer.</p>
      <Await what="these sessions" loaded={list}>
        {({ sessions }) =>
          sessions.map(({ sessionId, name, project, agent }) => (
            <div key={sessionId} class="labeled-command">
              <p class="inline">
                <Agent agent={agent} />
                <b class="cut">{visible(name)}</b>
                <ProjectLabel path={project} />
              </p>
              <CopyCommand command={`${aep.value} resume ${sessionId}`} />
            </div>
          ))
        }
      </Await>
    </Dialog>
  );
}
