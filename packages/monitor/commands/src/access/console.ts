import { styleText } from 'node:util';

import { resolveBelow } from '@aepkit/utils/http';
import { Command } from '@commander-js/extra-typings';

import { connect, RequestError } from '../api.js';
import { CliError, URL_FLAG } from '../command.js';
import { type EndpointFlags, findEndpoint } from '../endpoint.js';
import { escapeText, print, say } from '../terminal.js';

/** `aep console`. */
export const consoleCommand = new Command('console')
  .description('Print the address of the page. One browser can use it, within an hour.')
  .option(
    '--phone',
    'Print a QR code for your phone. Without a public-url, Tailscale serves the page in your tailnet',
  )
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

  if (phone !== true) {
    const { path } = await api.call('POST /api/browser-keys/codes');
    return print(resolveBelow(url, path));
  }
  const address = await createPhoneAddress(api);
  await printQrCode(address);
  await print(address);
}

async function createPhoneAddress(api: ReturnType<typeof connect>): Promise<string> {
  const createAddress = async () => (await api.call('POST /api/browser-keys/phone-codes')).address;
  // The caller may have a token, and not be the owner.
  const tailscale = await api.call('GET /api/tailscale').catch(() => undefined);
  // An earlier tunnel is opened again, in case it has ended.
  if (typeof tailscale?.url !== 'string') {
    try {
      return await createAddress();
    } catch (error) {
      if (!(error instanceof RequestError) || error.cause.code !== 'no-public-url') throw error;
    }
  }
  if (tailscale?.installed !== true) {
    throw new CliError(
      'a phone cannot reach this collector. Install Tailscale here and on your phone, or set public-url to the address of another tunnel. docs/phone.md shows the steps',
    );
  }

  const { url } = await api.call('PUT /api/tailscale');
  say(`Tailscale serves aepkit at ${escapeText(url ?? '')}, only in your tailnet.`);
  say('Programs on this machine now need a key, too. To undo this, open Settings in the page.');
  return await createAddress();
}

async function printQrCode(address: string): Promise<void> {
  const { renderUnicodeCompact } = await import('uqr');
  // The blocks are the light part of the code. So they have to be white on black, also in a light
  // terminal.
  for (const line of renderUnicodeCompact(address, { border: 3 }).split('\n')) {
    const painted = styleText(['whiteBright', 'bgBlack'], line, { stream: process.stderr });
    process.stderr.write(`${painted}\n`);
  }
  say(
    'Scan this with your phone, within ten minutes. It lets one browser read and answer, so keep it private.',
  );
}
