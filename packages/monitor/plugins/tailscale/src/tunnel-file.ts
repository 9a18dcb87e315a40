// Tailscale keeps serving when the collector ends. So a file says what aepkit has to take back.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { endpointSettings, loadSomeSettings, saveSettings } from '@aepkit/config';
import { ignoreErrors, ownString } from '@aepkit/utils';
import { errorCode, orMissing, readPrivateFile, replaceFile } from '@aepkit/utils/files';

import { type Tunnel, unserve } from './tailscale.js';

const tunnelFile = (data: string): string => join(data, 'tailscale.json');

/** Returns the tunnel that aepkit has opened for a data folder. */
export async function readTunnel(data: string): Promise<Tunnel | undefined> {
  const text = (await orMissing(readPrivateFile(tunnelFile(data)))) ?? '';
  const content = ignoreErrors((): unknown => JSON.parse(text));
  const url = ownString(content, 'url') ?? '';
  const target = ownString(content, 'target');
  return URL.canParse(url) && target !== undefined ? { url, target } : undefined;
}

/** Notes a tunnel. Call it before the tunnel opens. */
export function writeTunnel(data: string, tunnel: Tunnel): Promise<void> {
  return replaceFile(tunnelFile(data), `${JSON.stringify(tunnel)}\n`);
}

/**
 * Ends the tunnel of a data folder, and returns its address. It needs no collector. Rejects with
 * TailscaleError `tailscale-failed`.
 */
export async function closeTunnel(data: string): Promise<string | undefined> {
  const tunnel = await readTunnel(data);
  if (tunnel === undefined) return undefined;
  await unserve(tunnel).catch((error: unknown) => {
    if (errorCode(error) !== 'no-tailscale') throw error;
  });
  await rm(tunnelFile(data), { force: true });
  return tunnel.url;
}

/**
 * For an uninstall: like {@link closeTunnel}, and also removes the address from `public-url` in a
 * settings file. Otherwise Tailscale would serve the next program on the port of the collector.
 */
export async function removeTunnel(
  data: string,
  settingsFile: string,
): Promise<string | undefined> {
  const closed = await closeTunnel(data);
  if (closed === undefined) return undefined;
  const { values } = loadSomeSettings(endpointSettings, { userConfig: settingsFile });
  const urls = values['public-url'].filter((url) => url !== closed);
  await saveSettings(endpointSettings, settingsFile, {
    'public-url': urls.length === 0 ? null : urls,
  });
  return closed;
}
