// The step of set-up that puts `aep` on the PATH.
import type { CommandSetup } from '@aepkit/api';

import { aep } from '../aep-command.js';
import { api } from '../api.js';
import { Icon } from '../drawing.js';
import { useAction, useLoad } from '../load.js';
import { Step, withTilde } from './steps.js';

/** Offers to put `aep` on the PATH. It shows the files that change first. */
export function AddCommand() {
  const { data: command, reload } = useLoad('GET /api/setup/command', {});
  const { run, isBusy, alert } = useAction();
  const add = (): void =>
    run(async () => {
      await api.call('POST /api/setup/command');
      aep.value = 'aep';
      await reload();
    });
  if (command === undefined) return null;
  return (
    <Step title="The aep command" text="Check, search and answer your agents from any terminal.">
      <div class="box stack agent" aria-busy={isBusy}>
        <div class="line apart">
          <p class="grow wrap apart">
            <b>aep</b>
            <code class="quiet cut">{withTilde(command.file)}</code>
            <State state={command.state} />
          </p>
          {command.state === 'missing' && (
            <button class="btn small" disabled={isBusy} onClick={add}>
              Put it on the PATH
            </button>
          )}
        </div>
        {command.profile !== undefined && (
          <>
            <p class="note">
              That also adds this line to <code>{withTilde(command.profile.file)}</code>:
            </p>
            <pre class="well scroll" tabIndex={0}>
              {command.profile.line}
            </pre>
          </>
        )}
        {command.state === 'added' && (
          <p class="note">
            Open a new terminal. If it does not find aep, add its folder to your PATH.
          </p>
        )}
        {alert}
      </div>
    </Step>
  );
}

function State({ state }: Pick<CommandSetup, 'state'>) {
  if (state === 'missing') return null;
  if (state === 'taken') return <span class="fail">Another program has this name</span>;
  return (
    <span class="line">
      <Icon shape="your-turn" />
      {state === 'ready' ? 'On your PATH' : 'Added'}
    </span>
  );
}
