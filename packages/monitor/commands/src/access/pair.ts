import { styleText } from 'node:util';

import { CliError, type EndpointFlags, escapeText, findEndpoint, URL_FLAG } from '@aepkit/commands';
import { resolveBelow } from '@aepkit/utils/http';
import { Command } from '@commander-js/extra-typings';

import { connect, RequestError } from '../client/api.js';
import { type MonitorContext, printAddress } from '../context.js';

export function pairCommand(context: MonitorContext) {
  return new Command('pair')
    .description('Print a one-time link that signs a browser in. It expires after an hour.')
    .option(
      '--phone',
      'Print a QR code for your phone. Without a public-url, Tailscale serves the page on your tailnet',
    )
    .option(...URL_FLAG)
    .addHelpText('after', '\nExample: aep access pair --phone')
    .action(async (flags) => {
      const address = await createPageAddress(context, flags);
      if (flags.phone === true) await printQrCode(context, address);
      await printAddress(context, address);
    });
}

/** Returns the page's address, with a one-time code that signs a browser in. */
export async function createPageAddress(
  context: MonitorContext,
  { phone, ...flags }: EndpointFlags & { readonly phone?: boolean },
): Promise<string> {
  const endpoint = await findEndpoint(context, { ...flags, skipsLocalKey: true });
  const { url, token } = await endpoint.getAddress();
  const api = connect(context, endpoint, { missing: "doesn't serve the page" });
  if (token === undefined) {
    // This request only checks that a monitor answers at `url`.
    await api.call('GET /api/sessions', { limit: 1 }).catch((error: unknown) => {
      // The monitor's own advice, `local-read`, would open it to everyone and still not pair.
      if (!(error instanceof RequestError) || error.cause.code !== 'insufficient-scope') {
        throw error;
      }
      throw new CliError(
        `cannot sign a browser in at ${url}. If that monitor is yours and has its own --data, set AEP_DATA. Otherwise, set AEP_TOKEN to a token that it accepts`,
      );
    });
    if (phone === true) {
      throw new CliError('--phone needs a token. Set AEP_TOKEN to one that this monitor accepts');
    }
    context.say(
      'without a token, the page is view-only and shows no text. Set AEP_TOKEN to one that this monitor accepts',
    );
    return url;
  }

  if (phone === true) return await createPhoneAddress(context, api);
  const { path } = await api.call('POST /api/browser-keys/codes');
  return resolveBelow(url, path);
}

async function createPhoneAddress(
  context: MonitorContext,
  api: ReturnType<typeof connect>,
): Promise<string> {
  const createAddress = async () => (await api.call('POST /api/browser-keys/phone-codes')).address;
  // This route is only for the owner, and the caller may hold another token.
  const tailscale = await api.call('GET /api/tailscale').catch(() => undefined);
  // If there has been a tunnel before, skip this and reopen it below, in case it has closed.
  if (typeof tailscale?.url !== 'string') {
    try {
      return await createAddress();
    } catch (error) {
      if (!(error instanceof RequestError) || error.cause.code !== 'no-public-url') throw error;
    }
  }
  if (tailscale?.installed !== true) {
    throw new CliError(
      "your phone can't reach this monitor. Install Tailscale here and on your phone, or set public-url to the address of another tunnel",
    );
  }

  const { url } = await api.call('PUT /api/tailscale');
  context.say(`Tailscale now serves aepkit at ${escapeText(url ?? '')}, on your tailnet only.`);
  context.say('Programs on this machine now need a key too. You can undo this in Settings.');
  return await createAddress();
}

async function printQrCode(context: MonitorContext, address: string): Promise<void> {
  const { renderUnicodeCompact } = await import('uqr');
  // The blocks draw the light part of the code, so force white on black even in a light terminal.
  for (const line of renderUnicodeCompact(address, { border: 3 }).split('\n')) {
    const painted = styleText(['whiteBright', 'bgBlack'], line, { stream: context.stderr });
    context.stderr.write(`${painted}\n`);
  }
  context.say(
    'Scan this with your phone within ten minutes. Keep it private: it lets one browser read conversations and answer agents.',
  );
}
