// Connects the parts in `hooks/` and `transcripts/`. To follow one hook call, start in
// `hooks/route.ts`.
import { hostname } from 'node:os';
import { join } from 'node:path';

import type { HookAdapter } from '@aepkit/adapter-kit';
import { AGENTS } from '@aepkit/agents';
import { countLostCalls } from '@aepkit/agents/hooks';
import type { CollectorValues } from '@aepkit/config';
import { hookFolder } from '@aepkit/config/folders';
import { RouteError } from '@aepkit/endpoint';
import {
  type CommandSettings,
  PROOF_HEADER,
  writeCommandSettings,
} from '@aepkit/hook-client/protocol';

import type { ApiPlugin } from './api/api.js';
import { agentsRoute, transcriptRoutes } from './api/setup-routes.js';
import { createApprovals } from './hooks/approvals.js';
import { createHookIngest } from './hooks/ingest.js';
import { LargeCalls } from './hooks/large-calls.js';
import { createHookKeys, hookRoute } from './hooks/route.js';
import { approvalTimes, captureOf, captureVariables } from './hooks/settings.js';
import { hookFolders, openHookSocket } from './hooks/socket.js';
import { HookSpools, spoolFolders } from './hooks/spools.js';
import type { LiveSettings } from './live-settings.js';
import { createImports } from './transcripts/import-job.js';
import { createLiveTokens, followTurns } from './transcripts/live-transcripts.js';

/**
 * Loads the adapters and checks the settings of hook calls. Returns a plug-in that serves
 * `POST /hooks/{agent}`, reads the calls that wait in spools, and manages pending approvals.
 *
 * @throws EndpointError `config-unreadable`
 */
export async function loadHooks(
  settings: LiveSettings,
  startCommand: CommandSettings['start'],
): Promise<ApiPlugin> {
  const values = settings.current();
  const capture = captureOf(values);
  // How long a permission prompt of each agent may wait for an answer, in milliseconds.
  const times = approvalTimes(values.hold, [...AGENTS.keys()]);
  const definitions = await Promise.all(
    [...AGENTS.values()].map(async (load) => (await load()).adapter),
  );
  return (collector) => {
    const { id, access, hub, history, log, route } = collector;
    for (const variable of values['redact-env']) {
      if ((process.env[variable] ?? '') === '') {
        log.warn(
          { variable },
          'redact-env names a variable that is not set, so its value cannot be removed from content',
        );
      }
    }
    const host = hostname() || 'localhost';
    let options = { host, ...capture };
    const adapters = new Map(
      definitions.map((definition) => [definition.agent, definition.create(options)]),
    );
    let folders: readonly string[] = [];
    /** Writes the settings that hook commands obey while no collector runs. */
    const informCommands = async ({ autostart, ...current }: CollectorValues): Promise<void> => {
      const known: CommandSettings = {
        env: captureVariables(current),
        ...(autostart && startCommand !== undefined ? { start: startCommand } : {}),
      };
      await Promise.all(folders.map((folder) => writeCommandSettings(folder, known)));
    };
    settings.onChange(async (changed) => {
      // `captureOf` and `informCommands` can fail. They come first, so that the old settings then
      // stay in force.
      const next = captureOf(changed);
      await informCommands(changed);
      options = { host, ...next };
      // The new adapters restore their sessions from the history.
      for (const definition of definitions) {
        adapters.set(definition.agent, definition.create(options));
      }
    });

    const lastCalls = new Map<string, number>();
    const rejected = new Map<string, number>();
    const onRejected = (agent: string): void => {
      if (adapters.has(agent)) rejected.set(agent, (rejected.get(agent) ?? 0) + 1);
    };
    const hookIngest = createHookIngest({
      adapters,
      history,
      hub,
      onRejected,
      onStored: ({ agent }) => void lastCalls.set(agent, Date.now()),
    });
    const onLost = (count: number, reason: string): void => {
      countLostCalls(hookFolder(values.data), count, reason);
    };
    const spools = new HookSpools({ hookIngest, log, onLost });

    // `namedRuns`: in a transcript, a call belongs to the turn that it names, even if another one
    // is open.
    const createAdapter = (agent: string): HookAdapter | undefined =>
      definitions
        .find((definition) => definition.agent === agent)
        ?.create({ ...options, namedRuns: true });
    const transcripts = { createAdapter, hookIngest, history, flushSpools: () => spools.flush() };
    const imports = createImports(values.data, transcripts, log);
    const liveTokens = followTurns(createLiveTokens(transcripts, log), transcripts, log);
    transcriptRoutes(collector, imports);

    agentsRoute(collector, async () => {
      const { capture, 'capture-category': categories } = settings.current();
      const spooled = await spools.waiting().catch(() => undefined);
      return (agent) => {
        const waiting = spooled && (spooled.get(agent) ?? 0);
        return {
          lastCallAt: lastCalls.get(agent) ?? null,
          refused: rejected.get(agent) ?? 0,
          holdMs: times.get(agent) ?? 0,
          capture,
          categories,
          waiting,
        };
      };
    });

    const approvals = createApprovals({ hub, hookIngest, times, instance: id, log });
    const largeCalls = new LargeCalls();
    const keys = createHookKeys(() => access.tokenHashes(), values['public-url']);

    // Before a hook command sends a call to the port, it asks for proof that its collector listens
    // there.
    route('/hooks/:agent', ['GET'], 'open', (c) => {
      const proof = keys.answer(c.req.header(PROOF_HEADER) ?? '', c.req.header('host') ?? '');
      const advice = `${PROOF_HEADER} has to prove that the sender knows a secret of this collector and means its port; other ports belong in public-url`;
      if (proof === undefined) throw new RouteError(403, 'not-proven', advice);
      return new Response(null, {
        status: 204,
        headers: { [PROOF_HEADER]: proof, 'cache-control': 'no-store' },
      });
    });

    const onUnreadable = (agent: string, reason: string): void => {
      onRejected(agent);
      onLost(1, `a call of ${agent} was unreadable`);
      log.warn({ agent, reason }, 'a hook call is lost: it cannot be read');
    };
    const take = hookRoute({
      settings,
      adapters,
      hookIngest,
      spools,
      approvals,
      largeCalls,
      liveTokens,
      onUnreadable,
    });
    route('/hooks/:agent', ['POST'], 'emit', take);
    let closeSockets: Awaited<ReturnType<typeof openHookSocket>>[] = [];

    return {
      async start(url) {
        folders = hookFolders(values.data, url);
        if (values.spool !== 'off') {
          void spools.watch([
            ...folders.map((folder) => join(folder, 'spool')),
            ...spoolFolders(url, values),
          ]);
        }
        // Open the sockets after `spools.watch`. Otherwise a new call could overtake older calls
        // that wait in a spool.
        closeSockets = await Promise.all(
          folders.map((folder) => openHookSocket(folder, take, log)),
        );
        await informCommands(settings.current()).catch((error: unknown) => {
          log.warn(
            { err: error },
            'cannot write the settings for hook commands: calls that wait have names and numbers only',
          );
        });
        await keys.write(url).catch((error: unknown) => {
          log.error(
            { err: error },
            'cannot write the key for hook commands: they do not recognise this collector, and put their calls into the spool',
          );
        });
      },
      async close() {
        // Close the sockets first, so that new hook calls go to the spool.
        const closed = Promise.all(closeSockets.map(async (close) => close?.()));
        // An agent with a pending approval then asks in its own terminal.
        approvals.close();
        await Promise.all([imports.stop(), liveTokens.close()]);
        await closed;
        await keys.remove();
        await Promise.all([spools.close(), largeCalls.close()]);
      },
    };
  };
}
