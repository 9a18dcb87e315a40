// The first step of set-up: connects and disconnects agents.
import type { AgentSetup } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';
import { useMemo, useState } from 'preact/hooks';

import { aep } from '../aep-command.js';
import { api } from '../api.js';
import { Icon } from '../drawing.js';
import { formatTime, sentence } from '../format.js';
import { agents, minute, sessions } from '../live.js';
import { useAction, useLoad } from '../load.js';
import { AddOn } from './add-on.js';
import { changedLines, Step, withTilde } from './steps.js';

const RELOAD_MS = 1000;
/** How long a prompt waits in aepkit before the terminal shows it, in seconds. */
const HOLD_S = 60;

/** Connects agents. The change to their settings is shown first. */
export function Agents({
  all,
  onChange,
}: {
  all: readonly AgentSetup[];
  onChange: () => Promise<void>;
}) {
  const found = all.filter((agent) => agent.found || agent.connected);
  // Load the state of hook calls whenever the set-up or a session changes. The imported signal
  // `agents` has it too, but can be a minute old.
  const revision = useMemo(() => ({}), [all, sessions.value]);
  const { data } = useLoad('GET /api/agents', {}, { revision, pauseMs: RELOAD_MS });
  const findLastCall = ({ agent }: AgentSetup): number | null =>
    data?.agents.find((known) => known.agent === agent)?.hooks?.lastCallAt ?? null;
  const others = all.filter((agent) => !found.includes(agent));
  return (
    <Step
      id="agents"
      title="Connect your agents"
      text="Each gets hooks or a plugin in its own settings. You see the change first, and one click takes it back."
    >
      <ul class="list">
        {(found.length === 0 ? all : found).map((agent) => (
          <AgentRow
            key={agent.agent}
            setup={agent}
            lastCallAt={findLastCall(agent)}
            onChange={onChange}
          />
        ))}
      </ul>
      {data?.agents.map(
        ({ agent, title, hooks: { waiting = 0 } = {} }) =>
          waiting > 0 && (
            <p key={agent} class="note">
              {title} has {formatCount(waiting, 'hook call')} waiting on disk. If that stays so, run{' '}
              <code>{aep.value} doctor</code>.
            </p>
          ),
      )}
      {found.length > 0 && others.length > 0 && (
        <p class="note">Not found on this machine: {others.map(({ title }) => title).join(', ')}</p>
      )}
    </Step>
  );
}

/** Changes to the settings of an agent, with their route and their words. */
const CHANGES = {
  connect: { route: 'connect', intro: 'These lines are added to', button: 'Add them' },
  renew: { route: 'connect', intro: 'These lines change in', button: 'Change them' },
  disconnect: { route: 'disconnect', intro: 'These lines are removed from', button: 'Remove them' },
  hide: { route: 'hide', intro: 'These rules are added to', button: 'Add them' },
} as const;
/** `holdS` is the new wait for an answer in aepkit. */
type Change = (typeof CHANGES)[keyof typeof CHANGES] & { readonly holdS?: number };

interface AgentRowProps {
  readonly setup: AgentSetup;
  /** When its last hook call came. Null: none has come yet. */
  readonly lastCallAt: number | null;
  readonly onChange: () => Promise<void>;
}

/** "Connected" means that calls arrive. Hooks in a file do not prove that. */
function Connection({ setup, lastCallAt }: Omit<AgentRowProps, 'onChange'>) {
  if (setup.problems.length > 0) return <span class="fail">Not connected yet</span>;
  if (lastCallAt === null) {
    return <span class="quiet">Waits for its first call: start it anew</span>;
  }
  return (
    <span class="line">
      <Icon shape="your-turn" />
      Connected
      <span class="quiet">last call {formatTime(lastCallAt, minute.value)}</span>
    </span>
  );
}

function AgentRow({ setup, lastCallAt, onChange }: AgentRowProps) {
  const { agent, title, file, connected, problems, notes } = setup;
  const [preview, setPreview] = useState<Change & { diff: string }>();
  const { run, isBusy, alert } = useAction();
  const close = (): void => setPreview(undefined);
  const show = (change: Change): void => {
    run(async () => {
      const { diff } = await api.call(`GET /api/setup/agents/{agent}/${change.route}`, {
        agent,
        holdS: change.holdS,
      });
      setPreview({ ...change, diff });
    });
  };
  const confirm = (change: Change): void => {
    run(async () => {
      await api.call(`POST /api/setup/agents/{agent}/${change.route}`, {
        agent,
        holdS: change.holdS,
      });
      await onChange();
      close();
    });
  };

  const offer = connected ? 'disconnect' : 'connect';
  return (
    <li class="agent box stack" aria-busy={isBusy}>
      <div class="line apart">
        <p class="grow wrap apart">
          <b>
            {title}
            {agents.value.get(agent)?.untried === true && <span class="quiet"> (untried)</span>}
          </b>
          <code class="quiet cut">{withTilde(file)}</code>
          {connected && <Connection setup={setup} lastCallAt={lastCallAt} />}
        </p>
        <button
          class={connected ? 'text-btn' : 'btn small'}
          aria-expanded={preview !== undefined}
          onClick={preview ? close : () => show(CHANGES[offer])}
        >
          {preview ? 'Cancel' : sentence(offer)}
          <span class="sr-only"> {title}</span>
        </button>
      </div>
      {preview !== undefined && (
        <>
          <p>
            {preview.intro} <code>{withTilde(file)}</code>. All others stay.
          </p>
          <pre class="well scroll" tabIndex={0}>
            {changedLines(preview.diff)}
          </pre>
          {!connected && <p class="note">{agents.value.get(agent)?.limits.join(' ')}</p>}
          <button class="btn primary" onClick={() => confirm(preview)}>
            {preview.button}
          </button>
        </>
      )}
      {alert}
      {problems.map((text) => (
        <p key={text} class="note fail" role="alert">
          {sentence(text)}
        </p>
      ))}
      {!preview && <Offers setup={setup} show={show} onChange={onChange} />}
      {notes.map((text) => (
        <p key={text} class="note">
          {sentence(text)}
        </p>
      ))}
    </li>
  );
}

interface OffersProps extends Pick<AgentRowProps, 'setup' | 'onChange'> {
  /** Shows a change, and asks before it is made. */
  readonly show: (change: Change) => void;
}

/** Further things that an agent can get. */
function Offers({ setup, show, onChange }: OffersProps) {
  const { title, connected, outdated, canHide } = setup;
  return (
    <>
      {outdated && (
        <button class="btn small" onClick={() => show(CHANGES.renew)}>
          Renew its hooks<span class="sr-only"> in {title}</span>
        </button>
      )}
      <AnswersOffer setup={setup} onChoose={(holdS) => show({ ...CHANGES.renew, holdS })} />
      {connected && canHide && (
        <p class="offer wrap">
          <span class="note">It can read the history of all your projects.</span>
          <button class="btn small" onClick={() => show(CHANGES.hide)}>
            Hide aepkit’s files<span class="sr-only"> from {title}</span>
          </button>
        </p>
      )}
      {setup.addOns
        .filter(({ installed }) => connected || installed)
        .map((addOn) => (
          <AddOn key={addOn.name} setup={setup} addOn={addOn} onChange={onChange} />
        ))}
    </>
  );
}

/**
 * Some agents show their prompt only after the hook, so aepkit can answer only if the hook waits.
 */
function AnswersOffer({
  setup,
  onChoose,
}: {
  setup: AgentSetup;
  onChoose: (holdS: number) => void;
}) {
  const { agent, title, connected, holdS } = setup;
  if (!connected || agents.value.get(agent)?.needsHold !== true) return null;
  const isOn = holdS !== undefined;
  return (
    <p class="offer wrap">
      <span class="note">
        <b>{isOn ? 'Answers are on.' : 'Answers.'}</b> Allow and deny on this page and on your
        phone. Its terminal then asks only after {holdS ?? HOLD_S} seconds.
      </span>
      <button
        class={isOn ? 'text-btn num' : 'btn small num'}
        onClick={() => onChoose(isOn ? 0 : HOLD_S)}
      >
        {isOn ? 'Turn off' : 'Turn on'}
        <span class="sr-only"> answers for {title}</span>
      </button>
    </p>
  );
}
