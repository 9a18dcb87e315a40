import { findLocalKey } from '@aepkit/access/internal/local-key';
import { proveOwner, readOwnerToken } from '@aepkit/access/internal/owner-token';
import { findRunningAgent } from '@aepkit/agents/running-agent';
import type { LocalServer } from '@aepkit/commands';
import { readVariable } from '@aepkit/config/internal';
import { stateFolder } from '@aepkit/config/internal/folders';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { findRunningServer, socketState } from '@aepkit/history/storage/running-server';
import { nodeFetch, type NodeFetchInit } from '@aepkit/model/api/node';
import { defined } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';
import { mayBeSandboxed, SANDBOX_ADVICE } from './sandbox.js';

/** Finds the user's server through their settings and its data folder. */
export function findLocalServer(context: MonitorContext): LocalServer {
  // Every request looks the server up, and a typo saved to the settings must not fail it.
  let known: { data: string; port: number; hookSocket: string } | undefined;
  function locate() {
    known ??= { ...context.settings(), hookSocket: context.hookSocket() };
    return known;
  }
  const getTokenFile = (): string => ownerTokenFile(locate().data);
  /** Another user can listen at any other loopback address, to which `localhost` may also lead. */
  async function fetchOwn(url: string, init: NodeFetchInit) {
    const owner = await readOwnerToken(getTokenFile());
    const { origin, hostname } = new URL(url);
    const isOwnServer = hostname !== 'localhost' && URL.parse(owner?.url ?? '')?.origin === origin;
    return await nodeFetch(url, { ...init, isOwnServer });
  }
  return {
    ownerTokenFile: getTokenFile,
    fetch: fetchOwn,
    async findOwner(url) {
      const { data, port, hookSocket } = locate();
      const socket = await socketState(hookSocket, data);
      // After a crash, the process id in the file may belong to another program by now.
      if (socket === 'abandoned') return undefined;
      // A sandbox can hide the process, but only the user can have opened that socket.
      const isRunning = socket === 'open' && mayBeSandboxed(context);
      const owner = await readOwnerToken(getTokenFile(), { ...defined({ url }), isRunning });
      const mustMatchPort =
        url === undefined && readVariable(context.env, 'AEP_PORT') !== undefined;
      return mustMatchPort && URL.parse(owner?.url ?? '')?.port !== String(port)
        ? undefined
        : owner;
    },
    async findKey(url) {
      const key = await findLocalKey(stateFolder(context.user), new URL(url), nodeFetch);
      // With a key, an agent sees less text than `local-read` may show to everyone.
      const isSpare =
        key !== undefined && findRunningAgent() !== undefined && (await isReadable(key.url));
      return isSpare ? undefined : key;
    },
    async proveOwner(file, url) {
      // An agent keeps the owner token, which can only read and send Events.
      if (findRunningAgent() !== undefined) return undefined;
      return (await proveOwner(file, { url, fetch: fetchOwn }))?.token;
    },
    hasHistory: async () => (await findRunningServer(locate().data))?.isCollector !== true,
    unreachableAdvice: () =>
      mayBeSandboxed(context)
        ? SANDBOX_ADVICE
        : 'Is it running? If it has its own --data, set AEP_DATA. For a relay or any other server, pass --url or set AEP_URL. Otherwise, start a collector, or run: aep monitor',
    async resolveSession(name, flags) {
      const { HistoryClient } = await import('./history-client.js');
      return await new HistoryClient(context, flags).resolve(name, 'id');
    },
    async createScopeFilter(source) {
      if (findRunningAgent() === undefined) return undefined;
      const { createScopeFilter } = await import('./scope-filter.js');
      return await createScopeFilter(context, source);
    },
  };
}

/** Returns whether a server can be read without a token. */
function isReadable(url: string): Promise<boolean> {
  return nodeFetch(`${url}stream?live=0`, { method: 'GET', headers: {} }).then(
    ({ status }) => status === 200,
    () => false,
  );
}
