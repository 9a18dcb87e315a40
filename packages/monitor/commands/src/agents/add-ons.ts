// Add-ons such as the status line and the MCP entry, shared by `aep setup` and `aep agents`.
import {
  type AddOnName,
  type AddOnStatus,
  findAddOns,
  type HookChange,
  HookError,
  hookStatus,
  installAddOn,
} from '@aepkit/agents/hooks';
import { escapeText } from '@aepkit/commands';

import type { MonitorContext } from '../context.js';
import { confirmChange } from './agent-hooks.js';

export function addAddOn(
  context: MonitorContext,
  agent: string,
  name: AddOnName,
  { dryRun }: { readonly dryRun?: boolean } = {},
): Promise<HookChange> {
  const { data } = context.settings();
  return installAddOn(agent, name, {
    data,
    program: context.app.hookProgram,
    installation: context.installation,
    dryRun,
  });
}

export async function offerAddOns(context: MonitorContext, agent: string): Promise<void> {
  if ((await hookStatus(agent)).hooks.length === 0) return;
  for (const addOn of await findAddOns(agent)) {
    if (addOn.installed) continue;
    // One unwritable file shouldn't abort the rest of the setup.
    await offerAddOn(context, agent, addOn).catch(async (error: unknown) => {
      if (!(error instanceof HookError)) throw error;
      await context.print(escapeText(`Couldn't add the ${addOn.title}: ${error.message}`));
    });
  }
}

async function offerAddOn(
  context: MonitorContext,
  agent: string,
  addOn: AddOnStatus,
): Promise<void> {
  const { name, title, description, file } = addOn;
  const question = `${description} Add the ${title} to ${file}?`;
  const dryRun = () => addAddOn(context, agent, name, { dryRun: true });
  if (!(await confirmChange(context, question, dryRun))) return;
  await addAddOn(context, agent, name);
  await context.print(`Added the ${title}.`);
}
