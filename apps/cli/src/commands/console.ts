import { Command } from '@commander-js/extra-typings';

import { type EndpointFlags, fetchJson, findEndpoint } from '../endpoint.js';
import { URL_FLAG } from '../flags.js';
import { print, say } from '../terminal.js';

/** `aep console`. */
export const consoleCommand = new Command('console')
  .description('Print the address of the page. One browser can use it, within an hour.')
  .option(...URL_FLAG)
  .action(printConsoleAddress);

/** Prints the address of the page. Its code lets one browser read text and answer agents. */
export async function printConsoleAddress(flags: EndpointFlags): Promise<void> {
  const { url, token } = await findEndpoint(flags);
  if (token === undefined) {
    await fetchJson({ url, token }, 'api/sessions?limit=1', { missing: 'has no page' });
    say('without a token, the page shows names and numbers only: set AEP_TOKEN to a token of this collector');
    await print(url);
    return;
  }
  const { path } = (await fetchJson({ url, token }, 'api/keys/codes', { method: 'POST', missing: 'has no page' })) as { readonly path: string };
  await print(new URL(path, url).href);
}
