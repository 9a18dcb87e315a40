import { formatCount } from '@aepkit/activity';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { get, send } from '../api.js';
import { sentence, visible } from '../format.js';
import { Icon } from '../icons.js';
import { agents } from '../live.js';
import { useAction, useLoad } from '../load.js';
import type { AgentSetup, KnownAgent } from '../schemas/index.js';
import { Step } from './parts.js';

/** Connects agents. The change to their settings is shown first. */
export function Agents({ all, onChange }: { readonly all: readonly AgentSetup[]; readonly onChange: () => Promise<void> }): VNode {
  const found = all.filter((agent) => agent.found || agent.connected);
  const { data } = useLoad<{ agents: KnownAgent[] }>('agents', all);
  const others = all.filter((agent) => !found.includes(agent));
  return (
    <Step title="Connect your agents" text="Each gets hooks or a plugin in its own settings. You see the change first, and one click takes it back.">
      <ul class="list">{(found.length === 0 ? all : found).map((agent) => <AgentRow key={agent.agent} agent={agent} onChange={onChange} />)}</ul>
      {data?.agents.map(({ agent, title, hooks: { waiting = 0 } = {} }) => waiting > 0 && (
        <p key={agent} class="note">{title} has {formatCount(waiting, 'hook call')} waiting on disk. If that stays so, run <code>aep doctor</code>.</p>
      ))}
      {found.length > 0 && others.length > 0 && <p class="note">Not found on this machine: {others.map(({ title }) => title).join(', ')}</p>}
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

function AgentRow({ agent: { agent, title, file, connected, outdated, problems, notes }, onChange }: { readonly agent: AgentSetup; readonly onChange: () => Promise<void> }): VNode {
  const [preview, setPreview] = useState<Preview>();
  const { run, isBusy, alert } = useAction();
  const words = WORDS[connected && preview?.change === 'connect' ? 'renew' : (preview?.change ?? 'connect')];
  const showPreview = (change: Preview['change']): void => run(async () => setPreview({ change, diff: (await get<{ diff: string }>(`setup/agents/${agent}/${change}`)).diff }));
  const confirm = ({ change }: Preview): void => run(() => send('POST', `setup/agents/${agent}/${change}`).then(onChange).then(() => setPreview(undefined)));
  return (
    <li class="found box stack" aria-busy={isBusy}>
      <div class="line apart">
        <p class="words wrap apart">
          <b>{title}</b>
          <code class="quiet cut">{withTilde(file)}</code>
          {connected && <span class="line"><Icon shape="your-turn" />Connected</span>}
        </p>
        <button class={connected ? 'say' : 'btn small'} aria-expanded={preview !== undefined} onClick={() => (preview === undefined ? showPreview(connected ? 'disconnect' : 'connect') : setPreview(undefined))}>
          {preview !== undefined ? 'Cancel' : connected ? 'Disconnect' : 'Connect'}<span class="sr"> {title}</span>
        </button>
      </div>
      {preview !== undefined && (
        <>
          <p>{words.lines} <code>{withTilde(file)}</code>. All others stay.</p>
          <pre class="well scroll" tabIndex={0}>{changedLines(preview.diff)}</pre>
          {!connected && <p class="note">{agents.value.get(agent)?.limits.join(' ')}</p>}
          <button class="btn main" onClick={() => confirm(preview)}>{words.button}</button>
        </>
      )}
      {alert}
      {problems.map((text) => <p key={text} class="note fail" role="alert">{sentence(text)}</p>)}
      {outdated && preview === undefined && <button class="btn small" onClick={() => showPreview('connect')}>Renew its hooks<span class="sr"> in {title}</span></button>}
      {notes.map((text) => <p key={text} class="note">{sentence(text)}</p>)}
    </li>
  );
}

/** Returns a diff without its head, which names files and lines. */
function changedLines(diff: string): string {
  return visible(diff.split('\n').filter((line) => !/^(?:---|\+\+\+|@@|\\)/.test(line)).join('\n').trimEnd());
}

function withTilde(file: string): string {
  return visible(file.replace(/^\/(?:home\/[^/]+|Users\/[^/]+|root)(?=\/)/, '~'));
}
