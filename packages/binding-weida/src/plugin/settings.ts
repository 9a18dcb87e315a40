import { join } from 'node:path';

import { list, type Setting, string } from '@aepkit/config';
import { dataFolder } from '@aepkit/config/internal/folders';
import type { PluginValues } from '@aepkit/plugin';

export type WeidaSettings = Readonly<
  Record<'weida', Setting<readonly string[]>> & Record<'weida-key', Setting<string | undefined>>
>;

export type WeidaValues = PluginValues<WeidaSettings>;

export const settings: WeidaSettings = {
  weida: list({
    path: true,
    help: 'Addresses for sending and receiving Events over weida: a Unix socket path, `weida+pipe://NAME` on Windows, or `weida://HOST:PORT` for QUIC.',
  }),
  'weida-key': string({
    path: true,
    help: 'PEM key file for `weida://`, created if missing. By default, a collector uses `weida-key.pem` in its data folder, and a relay uses `relay-weida-key.pem` in the default data folder.',
  }),
};

export const isQuic = (address: string): boolean => address.startsWith('weida://');

/** Returns the server's key file, or `undefined` if no address needs one. */
export function serverKeyPath({ weida, 'weida-key': file, data }: WeidaValues): string | undefined {
  if (!weida.some(isQuic)) return undefined;
  if (file !== undefined) return file;
  if (data !== undefined) return join(data, 'weida-key.pem');
  // A separate key, so that a relay can't impersonate the user's collector.
  return join(dataFolder(), 'relay-weida-key.pem');
}
