import { proveOwner } from '@aepkit/access/owner-token';
import { findRunningAgent } from '@aepkit/agents/running-agent';
import { nodeFetch } from '@aepkit/api/node';
import type { LocalCollector } from '@aepkit/commands';
import { ownerTokenFile } from '@aepkit/storage/data-folder';

import type { MonitorContext } from '../context.js';
import { mayBeSandboxed, SANDBOX_ADVICE } from './sandbox.js';

/** Finds the user's collector through their settings and its data folder. */
export function findLocalCollector(context: MonitorContext): LocalCollector {
  return {
    port: () => context.settings().port,
    ownerTokenFile: () => ownerTokenFile(context.settings().data),
    async proveOwner(file, url) {
      // An agent keeps the owner token, which can only read and send Events.
      if (findRunningAgent() !== undefined) return undefined;
      return (await proveOwner(file, { url, fetch: nodeFetch }))?.token;
    },
    unreachableAdvice: () =>
      mayBeSandboxed(context)
        ? SANDBOX_ADVICE
        : 'Is the collector running? Start it with: aep collector',
    async wholeId(id, flags) {
      const { HistoryClient } = await import('./history-client.js');
      return await new HistoryClient(context, flags).wholeId(id);
    },
  };
}
