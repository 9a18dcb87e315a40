import type { BrowserKeyInfo } from '@aepkit/api';
import {
  CliError,
  column,
  type EndpointFlags,
  escapeText,
  EXIT,
  findEndpoint,
  formatTime,
  URL_FLAG,
} from '@aepkit/commands';
import { Command } from '@commander-js/extra-typings';

import { connect } from '../client/api.js';
import type { MonitorContext } from '../context.js';

/** `aep keys`. */
export function keysCommand(context: MonitorContext) {
  const command = new Command('keys').description(
    'List or remove the browsers that can read text and answer agents.',
  );

  command
    .command('list', { isDefault: true })
    .description('List the browsers that have a key.')
    .option(...URL_FLAG)
    .option('--json', 'Print each key as a JSON object')
    .action(async ({ json, ...flags }) => {
      const keys = await loadBrowserKeys(context, flags);
      if (keys.length === 0 && json !== true) {
        context.say('no browser has a key. To let one in, open the address from: aep console');
      }
      for (const key of keys) {
        await context.print(
          json === true
            ? JSON.stringify(key)
            : `${escapeText(key.id)}  ${column(escapeText(key.name), 20)}  last used ${formatTime(key.usedAt)}`,
        );
      }
    });

  command
    .command('remove')
    .description('Remove keys. Their browsers can then no longer read text or answer agents.')
    .argument('[id...]', 'Ids of keys, as aep keys lists them')
    .option('--all', 'Remove all keys')
    .option(...URL_FLAG)
    .addHelpText('after', '\nExample: aep keys remove --all')
    .action(async (ids, { all = false, ...flags }) => {
      const hasIds = ids.length > 0;
      if (hasIds === all) {
        throw new CliError(
          'name the keys to remove, or use --all (aep keys lists them)',
          EXIT.usage,
        );
      }
      const api = connect(context, await findEndpoint(context, flags));
      const removed = all ? (await loadBrowserKeys(context, flags)).map(({ id }) => id) : ids;
      for (const id of removed) {
        await api.call('DELETE /api/browser-keys/{id}', { id });
        context.say(`removed ${id}`);
      }
    });
  return command;
}

async function loadBrowserKeys(
  context: MonitorContext,
  flags: EndpointFlags,
): Promise<readonly BrowserKeyInfo[]> {
  const api = connect(context, await findEndpoint(context, flags), {
    missing: 'has no keys of browsers',
  });
  const { browserKeys } = await api.call('GET /api/browser-keys');
  return browserKeys;
}
