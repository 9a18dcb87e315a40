import { styleText } from 'node:util';

import { resolveBelow } from '@aepkit/utils/http';
import { Command } from '@commander-js/extra-typings';

import { connect } from '../api.js';
import { CliError, URL_FLAG } from '../command.js';
import { type EndpointFlags, findEndpoint } from '../endpoint.js';
import { print, say } from '../terminal.js';

/** `aep console`. */
export const consoleCommand = new Command('console')
  .description('Print the address of the page. One browser can use it, within an hour.')
  .option('--phone', 'Print the public address, also as a QR code')
  .option(...URL_FLAG)
  .action(printConsoleAddress);

/**
 * Prints the address of the page. The address contains a code that lets one browser read text and
 * answer agents.
 */
export async function printConsoleAddress({
  phone,
  ...flags
}: EndpointFlags & { readonly phone?: boolean }): Promise<void> {
  const { url, token } = await findEndpoint(flags);
  const api = connect({ url, token }, { missing: 'has no page' });
  if (token === undefined) {
    // This request only checks that a collector answers at `url`.
    await api.call('GET /api/sessions', { limit: 1 });
    if (phone === true) {
      throw new CliError('--phone needs a token. Set AEP_TOKEN to a token of this collector');
    }
    say(
      'without a token, the page shows names and numbers only: set AEP_TOKEN to a token of this collector',
    );
    return print(url);
  }

  const { path, publicUrl } = await api.call('POST /api/browser-keys/codes');
  const base = phone === true ? publicUrl : url;
  if (typeof base !== 'string') {
    throw new CliError(
      'a phone cannot reach this collector: it has no public-url. docs/answer-from-elsewhere.md shows the steps',
    );
  }
  const href = resolveBelow(base, path);
  if (phone === true) await printQrCode(href);
  await print(href);
}

async function printQrCode(address: string): Promise<void> {
  const { renderUnicodeCompact } = await import('uqr');
  // The blocks are the light part of the code. So they have to be white on black, also in a light
  // terminal.
  for (const line of renderUnicodeCompact(address, { border: 3 }).split('\n')) {
    const painted = styleText(['whiteBright', 'bgBlack'], line, { stream: process.stderr });
    process.stderr.write(`${painted}\n`);
  }
  say('Scan this with your phone. It lets one browser read and answer, so keep it private.');
}
