// The status line and the MCP entry, for `aep setup` and `aep hooks`.
import {
  type AddOnName,
  type AddOnStatus,
  findAddOns,
  type HookChange,
  HookError,
  hookStatus,
  installAddOn,
} from '@aepkit/agents/hooks';

import { paintedDiff } from './agent-hooks.js';
import { HOOK_PROGRAM, installation, userSettings } from './installation.js';
import { choose } from './prompts.js';
import { escapeText, print } from './terminal.js';

/** Adds an add-on to the settings of an agent. */
export function addAddOn(agent: string, name: AddOnName, dryRun: boolean): Promise<HookChange> {
  const { data } = userSettings();
  return installAddOn(agent, name, { data, program: HOOK_PROGRAM, installation, dryRun });
}

/** Asks for each add-on that a connected agent does not have. */
export async function offerAddOns(agent: string): Promise<void> {
  if ((await hookStatus(agent)).hooks.length === 0) return;
  for (const addOn of await findAddOns(agent)) {
    // Notes are of no use before replies are on, which set-up does not ask about.
    if (addOn.installed || addOn.name === 'notes') continue;
    // Set-up has further questions, so a file that cannot be changed must not end it.
    await offer(agent, addOn).catch(async (error: unknown) => {
      if (!(error instanceof HookError)) throw error;
      await print(escapeText(`Cannot add the ${addOn.title}: ${error.message}`));
    });
  }
}

async function offer(agent: string, addOn: AddOnStatus): Promise<void> {
  const { name, title, description, file } = addOn;
  const answer = await choose(
    `${description} Add the ${title} to ${file}?`,
    { y: 'Yes', n: 'No', s: 'Show the change first' },
    'y',
  );
  if (answer === 'n') return;
  const change = await addAddOn(agent, name, answer === 's');
  if (answer === 'y') return print(`Added the ${title}.`);
  await print(paintedDiff(change));
  await offer(agent, addOn);
}
