import type { AgentSetup } from '@aepkit/api';
import { useState } from 'preact/hooks';

import { api } from '../api.js';
import { sentence } from '../format.js';
import { useAction } from '../load.js';
import { changedLines, withTilde } from './steps.js';

interface AddOnProps {
  readonly setup: AgentSetup;
  readonly addOn: AgentSetup['addOns'][number];
  readonly onChange: () => Promise<void>;
}

/** Offers the status line or the history search of an agent. The change is shown first. */
export function AddOn({ setup, addOn, onChange }: AddOnProps) {
  const { name, title, description, file, installed } = addOn;
  const [diff, setDiff] = useState<string>();
  const { run, alert } = useAction();
  const input = { agent: setup.agent, addOn: name };
  const show = async (): Promise<void> => {
    setDiff((await api.call('GET /api/setup/agents/{agent}/add-ons/{addOn}', input)).diff);
  };
  const change = async (method: 'PUT' | 'DELETE'): Promise<void> => {
    await api.call(`${method} /api/setup/agents/{agent}/add-ons/{addOn}`, input);
    await onChange();
    setDiff(undefined);
  };

  const where = <span class="sr-only"> in {setup.title}</span>;
  return (
    <>
      <p class="offer wrap">
        <span class="note">
          <b>{installed ? `${sentence(title)} is on.` : `${sentence(title)}.`}</b> {description}
        </span>
        {installed ? (
          <button class="text-btn num" onClick={() => run(() => change('DELETE'))}>
            Remove<span class="sr-only"> the {title}</span>
            {where}
          </button>
        ) : (
          <button
            class="btn small num"
            aria-expanded={diff !== undefined}
            onClick={diff === undefined ? () => run(show) : () => setDiff(undefined)}
          >
            {diff === undefined ? `Add ${title}` : 'Cancel'}
            {where}
          </button>
        )}
      </p>
      {diff !== undefined && (
        <>
          <p>
            These lines change in <code>{withTilde(file)}</code>. All others stay.
          </p>
          <pre class="well scroll" tabIndex={0}>
            {changedLines(diff)}
          </pre>
          <button class="btn primary" onClick={() => run(() => change('PUT'))}>
            Change them
          </button>
        </>
      )}
      {alert}
    </>
  );
}
