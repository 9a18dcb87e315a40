// The `@aepkit/plugin-live/settings` entry point. CLI commands load it, so keep its imports light.
import { boolean, choice, folder, list } from '@aepkit/config';
import { spoolFolder } from '@aepkit/config/folders';
import type { RedactionValues } from '@aepkit/config/redaction';
import type { PluginValues } from '@aepkit/plugin';

/** Hook commands follow these settings too. */
const captureSettings = {
  capture: choice({
    values: ['default', 'none', 'metadata', 'redacted', 'full'],
    default: 'default',
    live: true,
    editable: true,
    help: 'How much of a hook call is stored. `redacted` is text without secrets. `default` is names and numbers, with readable permission prompts and folder names. `metadata` leaves those out, too.',
  }),
  'capture-category': list({
    live: true,
    help: 'Other capture levels for some categories of Events, such as `tool=redacted,attention=metadata`.',
  }),
};

export const hookSettings = {
  spool: folder(() => spoolFolder() ?? 'off', {
    help: 'Folder where hooks with `AEP_URL` leave their calls while no collector runs. `off`: calls are not collected from there. Other hooks use the data folder.',
  }),
  ...captureSettings,
  autostart: boolean({
    flag: false,
    default: false,
    live: true,
    editable: true,
    help: "Whether your agents' hooks start the collector in the background when it isn't running. They never do in CI.",
  }),
  hold: list({
    defaultText: '3600',
    help: "How many seconds an agent's request waits for your answer in aepkit, or for one agent: `AGENT=55`. 0 turns it off.",
  }),
};

/** The values of {@link hookSettings}, plus those of the `redact` plugin. */
export type HookValues = PluginValues<typeof hookSettings> & RedactionValues;
