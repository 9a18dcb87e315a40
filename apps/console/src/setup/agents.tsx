import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { errorText, get, send } from '../api.js';
import { sentence, visible } from '../format.js';
import { Icon } from '../icons.js';
import { agentLimits } from '../live.js';
import { Step } from './parts.js';

/** An agent, and whether it is connected. */
export interface Agent {
  readonly agent: string;
  readonly title: string;
  readonly file: string;
  readonly found: boolean;
  readonly connected: boolean;
  /** Whether connecting it again would change its hooks, for example after an upgrade. */
  readonly outdated: boolean;
  readonly problems: readonly string[];
  readonly notes: readonly string[];
}

/** Connects agents. The change to their settings is shown first. */
export function Agents({ agents, onChange }: { readonly agents: readonly Agent[]; readonly onChange: (agent: Agent) => void }): VNode {
  const found = agents.filter((agent) => agent.found || agent.connected);
  const others = agents.filter((agent) => !found.includes(agent));
  return (
    <Step number={1} title="Connect your agents" text="Each gets hooks or a plugin in its own settings. You see the change first, and one click takes it back.">
      <ul class="founds">{(found.length === 0 ? agents : found).map((agent) => <AgentRow key={agent.agent} agent={agent} onChange={onChange} />)}</ul>
      {found.length > 0 && others.length > 0 && <p class="quiet others">Not found on this machine: {others.map(({ title }) => title).join(', ')}</p>}
    </Step>
  );
}

interface Preview {
  readonly change: 'connect' | 'disconnect';
  readonly diff: string;
}

const WORDS = {
  connect: { lines: 'These lines are added to', button: 'Add them' },
  renew: { lines: 'These lines change in', button: 'Change them' },
  disconnect: { lines: 'These lines are removed from', button: 'Remove them' },
} as const;

function AgentRow({ agent: { agent, title, file, connected, outdated, problems, notes }, onChange }: { readonly agent: Agent; readonly onChange: (agent: Agent) => void }): VNode {
  const [preview, setPreview] = useState<Preview>();
  const [error, setError] = useState<string>();
  const [busy, setBusy] = useState(false);
  const words = WORDS[connected && preview?.change === 'connect' ? 'renew' : (preview?.change ?? 'connect')];
  const attempt = async (work: () => Promise<void>): Promise<void> => {
    if (busy) return;
    setBusy(true);
    setError(undefined);
    await work().catch((failure: unknown) => setError(errorText(failure)));
    setBusy(false);
  };
  const look = (change: Preview['change']): Promise<void> => attempt(async () => setPreview({ change, diff: (await get<{ diff: string }>(`setup/agents/${agent}/${change}`)).diff }));
  const confirm = ({ change }: Preview): Promise<void> =>
    attempt(async () => {
      onChange((await send<{ agent: Agent }>('POST', `setup/agents/${agent}/${change}`)).agent);
      setPreview(undefined);
    });
  return (
    <li class="found" aria-busy={busy}>
      <b>{title}</b>
      <span class="mono quiet cut">{inHome(file)}</span>
      {connected && <span class="on"><Icon shape="your-turn" />Connected</span>}
      <button type="button" class={connected ? 'say' : 'btn small'} aria-expanded={preview !== undefined} onClick={() => void (preview === undefined ? look(connected ? 'disconnect' : 'connect') : setPreview(undefined))}>
        {preview !== undefined ? 'Cancel' : connected ? 'Disconnect' : 'Connect'}<span class="sr"> {title}</span>
      </button>
      {preview !== undefined && (
        <div class="change">
          <p>{words.lines} <code>{inHome(file)}</code>. All others stay.</p>
          <pre class="well" tabIndex={0}>{changedLines(preview.diff)}</pre>
          {!connected && <p class="quiet">{agentLimits.value.get(agent)?.join(' ')}</p>}
          <button type="button" class="btn main" onClick={() => void confirm(preview)}>{words.button}</button>
        </div>
      )}
      {[...(error === undefined ? [] : [error]), ...problems].map((text) => <p key={text} class="note fail" role="alert">{sentence(text)}</p>)}
      {outdated && preview === undefined && <p class="note"><button type="button" class="say" onClick={() => void look('connect')}>Renew its hooks<span class="sr"> in {title}</span></button></p>}
      {notes.map((text) => <p key={text} class="note quiet">{sentence(text)}</p>)}
    </li>
  );
}

/** Returns a diff without its head, which names files and lines. */
function changedLines(diff: string): string {
  return visible(diff.split('\n').filter((line) => !/^(?:---|\+\+\+|@@|\\)/.test(line)).join('\n').trimEnd());
}

function inHome(file: string): string {
  return visible(file.replace(/^\/(?:home\/[^/]+|Users\/[^/]+|root)(?=\/)/, '~'));
}
