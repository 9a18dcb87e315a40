// The `@aepkit/monitor-plugins/live/settings` entry point. CLI commands load it, so keep its
// imports light.
import { spoolFolder } from '@aepkit/agents/folders';
import { boolean, choice, folder, list } from '@aepkit/config';
import type { RedactionValues } from '@aepkit/config/internal/redaction';
import type { PluginValues } from '@aepkit/plugin';

export const hookSettings = {
  spool: folder(() => spoolFolder() ?? 'off', {
    help: 'Folder where hooks that use `AEP_URL` queue their calls while the monitor is down, or `off` to ignore it. All other hooks use the data folder.',
  }),
  capture: choice({
    guardsAccess: true,
    values: ['default', 'none', 'metadata', 'redacted', 'full'],
    default: 'default',
    live: true,
    editable: true,
    help: 'How much content to store. `redacted` keeps text with secrets removed. `default` keeps names and numbers, plus permission prompts and folder names, which `metadata` also omits.',
  }),
  'capture-category': list({
    guardsAccess: true,
    live: true,
    help: 'Overrides the capture level by Event category, such as `tool=redacted,attention=metadata`.',
  }),
  autostart: boolean({
    flag: false,
    default: false,
    live: true,
    editable: true,
    help: "Whether your agents' hooks start the monitor in the background when it isn't running. They never do in CI.",
  }),
  hold: list({
    defaultText: '3600',
    help: "How many seconds an agent's request waits for your decision in aepkit. Use `AGENT=55` to set it for one agent, or 0 to turn it off.",
  }),
};

/** The values of {@link hookSettings}, plus those of the `redact` plugin. */
export type HookValues = PluginValues<typeof hookSettings> & RedactionValues;
