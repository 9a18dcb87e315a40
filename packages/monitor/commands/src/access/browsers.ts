import {
  clipOrPad,
  type EndpointFlags,
  escapeText,
  findEndpoint,
  URL_FLAG,
  UsageError,
} from '@aepkit/commands';
import { formatTime } from '@aepkit/model/activity';
import { Command } from '@commander-js/extra-typings';

import { connect } from '../client/api.js';
import type { MonitorContext } from '../context.js';

export function listBrowsersCommand(context: MonitorContext) {
  return new Command('browsers')
    .description('List the browsers that can read conversations and answer agents.')
    .option(...URL_FLAG)
    .option('--json', 'Print each browser key as a JSON object')
    .action((flags) => printBrowsers(context, flags));
}

export function revokeBrowserCommand(context: MonitorContext) {
  return new Command('browser')
    .description(
      'Sign browsers out, so they can no longer read conversations or answer agents. Ends the sessions that a phone has started.',
    )
    .argument('[id...]', 'Ids from aep access list browsers')
    .option('--all', 'Sign out all browsers')
    .option(...URL_FLAG)
    .addHelpText('after', '\nExample: aep access revoke browser --all')
    .action(async (ids, { all = false, ...flags }) => {
      const hasIds = ids.length > 0;
      if (hasIds === all) {
        throw new UsageError(
          'name the browsers to sign out, or use --all. To see their ids, run: aep access list browsers',
        );
      }
      const api = connect(context, await findEndpoint(context, flags));
      const keyIds = all ? (await loadBrowserKeys(context, flags)).map(({ id }) => id) : ids;
      for (const id of keyIds) {
        await api.call('DELETE /api/browser-keys/{id}', { id });
        context.say(`removed ${id}`);
      }
    });
}

export async function printBrowsers(
  context: MonitorContext,
  { json, ...flags }: EndpointFlags & { readonly json?: true },
): Promise<void> {
  const keys = await loadBrowserKeys(context, flags);
  if (keys.length === 0 && json !== true) {
    context.say('no browser is signed in. To open the page, run: aep open');
  }
  for (const key of keys) {
    await context.print(
      json === true
        ? JSON.stringify(key)
        : `${escapeText(key.id)}  ${clipOrPad(escapeText(key.name), 20)}  last used ${formatTime(key.usedAt, Date.now())}`,
    );
  }
}

async function loadBrowserKeys(context: MonitorContext, flags: EndpointFlags) {
  const endpoint = await findEndpoint(context, flags);
  const api = connect(context, endpoint, { missing: "doesn't support browser keys" });
  return (await api.call('GET /api/browser-keys')).browserKeys;
}
