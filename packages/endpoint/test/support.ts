import { on, once } from 'node:events';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { dataSettings } from '@aepkit/config/internal';
import { type EventLog, memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire, tempDir, watchLogger } from '@aepkit/testkit';
import { replaceFile } from '@aepkit/utils/files';
import { onTestFinished } from 'vitest';

import { httpPlugin, type OpenStore, startEndpoint } from '../src/index.js';

export const secret = (name: string): string => `${name}-secret-0123456789`;
export const line = (name: string, scopes: string, limits = ''): string =>
  `${name} ${scopes} ${secret(name)} ${limits}\n`;
const bearer = (name?: string): Record<string, string> =>
  name === undefined ? {} : { authorization: `Bearer ${secret(name)}` };

/**
 * Starts an endpoint with these lines in its token file. Its functions take the name of a token.
 */
export async function serve(
  tokens: readonly string[] = [],
  values: Readonly<Record<string, unknown>> = {},
  events: EventLog = memoryLog(new ReplayBuffer({ perSession: 5 })),
  store: Partial<OpenStore> = {},
) {
  const dir = await tempDir();
  onTestFinished(async () => dir[Symbol.asyncDispose]());
  const [tokenFile, ownerTokenFile] = [dir.file('tokens'), dir.file('owner')];
  if (tokens.length > 0) await replaceFile(tokenFile, tokens.join(''));
  const watched = watchLogger();
  const options = {
    port: 0,
    'local-read': 'metadata',
    data: dir.path,
    'shutdown-ms': 0,
    ...values,
  };
  const endpoint = await startEndpoint({
    role: 'relay',
    store: {
      settings: dataSettings,
      tokenFiles: () => ({ tokens: tokenFile, ownerToken: ownerTokenFile }),
      open: () => ({ id: dir.path, events, folder: dir.path, ...store }),
    },
    plugins: [httpPlugin],
    sources: { options },
    logger: watched.logger,
  });
  return {
    ...endpoint,
    ...watched,
    tokenFile,
    ownerTokenFile,
    ownerToken: (await proveOwner(ownerTokenFile))?.token ?? '',
    get: (path: string, name?: string) =>
      fetch(`${endpoint.url}${path}`, { headers: bearer(name) }),
    post(name?: string, batch = [buildWire()]) {
      const headers = {
        ...bearer(name),
        'aep-version': '0.1',
        'content-type': 'application/x-ndjson',
      };
      return fetch(`${endpoint.url}/events`, {
        method: 'POST',
        headers,
        body: batch.map(({ json }) => json).join('\n'),
      });
    },
    connect: (name: string, agent = 'a1', hello?: object) =>
      connect(`${endpoint.url}/socket?access_token=${secret(name)}`, agent, hello),
    async change(changed: Readonly<Record<string, unknown>>) {
      Object.assign(options, changed);
      await endpoint.reload();
    },
    async setTokens(lines: readonly string[]) {
      await replaceFile(tokenFile, lines.join(''));
      await endpoint.reload();
    },
  };
}

async function connect(url: string, agent: string, hello?: object) {
  const socket = new WebSocket(url);
  const messages = on(socket, 'message');
  const send = (message: object): void => socket.send(JSON.stringify(message));
  const next = async (): Promise<unknown> =>
    JSON.parse(((await messages.next()).value as [{ data: string }])[0].data);
  const ask = (message: object): Promise<unknown> => {
    send(message);
    return next();
  };
  await once(socket, 'open');
  await ask({ type: 'hello', versions: ['0.1'], role: 'both', identity: { agent }, ...hello });
  return { socket, send, next, ask };
}
