// Tailscale keeps serving after the monitor exits, so we record the tunnel to close it later.
import { endpointSettings } from '@aepkit/config';
import { loadSomeSettings, saveSettings } from '@aepkit/config/internal';
import { standardSchema } from '@aepkit/model/api/server';
import type { StateDefinition } from '@aepkit/plugin';
import { readState, writeState } from '@aepkit/plugin/internal/state-files';
import { errorCode } from '@aepkit/utils/files';
import * as Type from 'typebox';

import { type Tunnel, unserve } from './tailscale.js';

/** The tunnel that aepkit has opened. Save it before the tunnel opens. */
export const TUNNEL: StateDefinition<Tunnel> = {
  name: 'tailscale',
  schema: standardSchema(
    Type.Object({ url: Type.String({ pattern: '^https://[^/]' }), target: Type.String() }),
  ),
  ifLost:
    'Tailscale may still serve this monitor, and aepkit can no longer turn that off. Check with: tailscale serve status',
};

/** Closes a tunnel. It's not an error if Tailscale has been uninstalled. */
export async function closeTunnel(tunnel: Tunnel): Promise<void> {
  await unserve(tunnel).catch((error: unknown) => {
    if (errorCode(error) !== 'no-tailscale') throw error;
  });
}

/**
 * Closes a data folder's tunnel, removes its URL from `public-url`, and returns that URL. Call this
 * when uninstalling, or Tailscale would expose the next program on the monitor's port.
 */
export async function removeTunnel(
  data: string,
  settingsFile: string,
): Promise<string | undefined> {
  const { value: tunnel, damage } = await readState(data, TUNNEL);
  if (tunnel !== undefined) await closeTunnel(tunnel);
  await writeState(data, TUNNEL, undefined);
  if (damage !== undefined) throw new Error(`its record ${damage}`);
  if (tunnel === undefined) return undefined;
  const { values } = loadSomeSettings(endpointSettings, { userConfig: settingsFile });
  const urls = values['public-url'].filter((url) => url !== tunnel.url);
  await saveSettings(endpointSettings, settingsFile, {
    'public-url': urls.length === 0 ? null : urls,
  });
  return tunnel.url;
}
