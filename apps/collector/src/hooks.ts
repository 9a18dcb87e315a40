import type { ServerResponse } from 'node:http';
import { hostname } from 'node:os';
import { join } from 'node:path';

import { AGENTS } from '@aepkit/agents';
import { countLostCalls } from '@aepkit/agents/hooks';
import type { CollectorValues } from '@aepkit/config';
import { hookFolder } from '@aepkit/config/folders';
import { AdapterError, type HookAdapter } from '@aepkit/emitter/hooks';
import { json, RouteError, type RouteHandler } from '@aepkit/endpoint';
import { type Capture, CAPTURES, type WireEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import type { Context } from 'hono';

import { agentsRoute } from './api/agents-route.js';
import type { ApiPlugin } from './api/api.js';
import { transcriptRoutes } from './api/transcript-routes.js';
import { type ApprovalResult, createApprovals, type PendingApproval } from './hooks/approvals.js';
import { type CommandSettings, writeCommandSettings } from './hooks/command-settings.js';
import { createHookIngest } from './hooks/ingest.js';
import { createHookKeys } from './hooks/keys.js';
import { createLargeCalls, type LargeCall, type ReadCall } from './hooks/large-calls.js';
import { PROOF_HEADER } from './hooks/proof.js';
import { type HookBody, hookReader } from './hooks/read-body.js';
import { approvalTimes, captureOf, captureSettings, captureVariables } from './hooks/settings.js';
import { type HookSocket, hookFolders, openHookSocket } from './hooks/socket.js';
import { createSpools, spoolFolders } from './hooks/spools.js';
import type { LiveSettings } from './live-settings.js';
import { followTurns } from './transcripts/followed-turns.js';
import { createImports } from './transcripts/import-job.js';
import { createLiveTokens } from './transcripts/live-tokens.js';

/** Header of a call whose hook command can wait for an answer: for how long, in milliseconds. */
const HOLD_HEADER = 'aep-hold';

/** Result of one hook call. */
interface Taken {
  readonly events: readonly WireEvent[];
  readonly pending?: PendingApproval;
}

/**
 * Loads the adapters and checks the settings of hook calls. The result creates the plug-in: `POST /hooks/{agent}`, calls that waited in spools,
 * and permission prompts that wait for an answer.
 *
 * @throws EndpointError `config-unreadable`
 */
export async function loadHooks(settings: LiveSettings, startCommand: CommandSettings['start']): Promise<(history: History) => ApiPlugin> {
  const values = settings.current();
  const capture = captureOf(values);
  const times = approvalTimes(values.hold, [...AGENTS.keys()]);
  const definitions = await Promise.all([...AGENTS.values()].map(async (load) => (await load()).adapter));
  return (history) =>
    (endpoint) => {
      const { id, hub, log, route } = endpoint;
      for (const variable of values['redact-env']) {
        if ((process.env[variable] ?? '') === '') log.warn({ variable }, 'redact-env names a variable that is not set, so its value cannot be removed from content');
      }
      const host = hostname() || 'localhost';
      let options = { host, ...capture };
      const adapters = new Map(definitions.map((definition) => [definition.agent, definition.create(options)]));
      let folders: readonly string[] = [];
      const informCommands = async ({ autostart, ...current }: CollectorValues): Promise<void> => {
        const known: CommandSettings = { env: captureVariables(current), ...(autostart && startCommand !== undefined ? { start: startCommand } : {}) };
        await Promise.all(folders.map((folder) => writeCommandSettings(folder, known)));
      };
      settings.onChange(async (changed) => {
        options = { host, ...captureOf(changed) };
        // Their sessions are restored from the history.
        for (const definition of definitions) adapters.set(definition.agent, definition.create(options));
        await informCommands(changed);
      });
      const lastCalls = new Map<string, number>();
      const refused = new Map<string, number>();
      const onRejected = (agent: string): void => void refused.set(agent, (refused.get(agent) ?? 0) + 1);
      const hookIngest = createHookIngest({ adapters, history, hub, onRejected, onStored: ({ agent }) => void lastCalls.set(agent, Date.now()) });
      const onLost = (count: number, reason: string): void => {
        countLostCalls(hookFolder(values.data), count, reason);
      };
      const spools = createSpools({ hookIngest, log, onLost });
      const createAdapter = (agent: string): HookAdapter | undefined => definitions.find((definition) => definition.agent === agent)?.create({ ...options, namedRuns: true });
      const transcripts = { createAdapter, hookIngest, history, ahead: () => spools.ahead() };
      const imports = createImports(values.data, transcripts, log);
      const liveTokens = followTurns(createLiveTokens(transcripts, log), transcripts, log);
      agentsRoute({
        of(agent) {
          const { capture, categories } = captureSettings(settings.current());
          return { lastCallAt: lastCalls.get(agent) ?? null, refused: refused.get(agent) ?? 0, holdMs: times.get(agent) ?? 0, capture, categories };
        },
        waiting: () => spools.waiting(),
      })(endpoint);
      transcriptRoutes(imports, settings)(endpoint);
      const approvals = createApprovals({ hub, hookIngest, times, instance: id, log });
      const largeCalls = createLargeCalls();
      const keys = createHookKeys({ tokens: () => endpoint.access.tokenHashes(), publicUrls: values['public-url'] });

      route('/hooks/:agent', ['GET'], 'open', (c) => {
        const proof = keys.answer(c.req.header(PROOF_HEADER) ?? '', c.req.header('host') ?? '');
        if (proof === undefined) throw new RouteError(403, 'not-proven', `${PROOF_HEADER} has to prove that the sender knows a secret of this collector and means its port; other ports belong in public-url`);
        return new Response(null, { status: 204, headers: { [PROOF_HEADER]: proof, 'cache-control': 'no-store' } });
      });

      const readBody = hookReader({ maxBodyBytes: values['max-body-bytes'], maxRecords: values['max-batch'] });
      const take: RouteHandler = async (c, principal) => {
        const adapter = adapters.get(c.req.param('agent') ?? '');
        if (adapter === undefined) throw new RouteError(404, 'unknown-agent', 'this agent is unknown. GET /api/agents lists the agents');
        const waitMs = Number(c.req.header(HOLD_HEADER) ?? 0);
        const readCall = async (body: Exclude<HookBody, { readonly records: unknown }>, options: LargeCall['options']): Promise<ReadCall> => {
          if ('largePayload' in body) return await largeCalls.read({ agent: adapter.agent, bytes: body.largePayload, options, settings: captureSettings(settings.current()) });
          return { record: adapter.read(body.payload, options), transcript: (body.payload as { readonly transcript_path?: unknown }).transcript_path };
        };
        const takeBody = async (body: HookBody): Promise<Taken | Response> => {
          const isRead = 'records' in body;
          if (isRead && !(waitMs > 0 && body.records.length === 1)) {
            const { events, known, rejected } = await hookIngest.takeAll(body.records, { principal, via: 'adapter' });
            return json({ accepted: events.length, known, refused: rejected.map(({ index, error }) => ({ line: index + 1, error: error.code, detail: error.message })) }, 202);
          }
          await spools.ahead();
          const mayWait = !('payload' in body) || adapter.question(body.payload) !== undefined;
          const deadline = mayWait ? approvals.deadline(adapter.agent, waitMs) : undefined;
          // Such a record says already that its request can be answered here.
          if (isRead && deadline === undefined) throw new RouteError(412, 'not-held', `this call cannot wait here; send it without ${HOLD_HEADER}`);
          const options = { key: c.req.header('idempotency-key'), ceiling: ceilingOf(c), held: deadline !== undefined, expiresAt: deadline };
          const { record, transcript } = isRead ? { record: hookIngest.parse(body.records[0]), transcript: undefined } : await readCall(body, options);
          const result = deadline === undefined ? { events: await hookIngest.take(record, { principal, via: 'adapter' }) } : await approvals.take(record, deadline, principal);
          if (!isRead) liveTokens.hookCalled(record, transcript, result.events);
          return result;
        };
        // Releases the memory of the body before the request waits.
        const taken = await readBody(c, takeBody).catch((error: unknown) => {
          // If the body broke off, the hook command keeps the call in its spool.
          const isBroken = error instanceof RouteError && error.status === 400 && error.members.code !== 'body-aborted';
          if (error instanceof AdapterError || isBroken) {
            onRejected(adapter.agent);
            onLost(1, `a call of ${adapter.agent} was unreadable`);
            log.warn({ agent: adapter.agent, reason: error.message }, 'a hook call is lost: it cannot be read');
          }
          throw error;
        });
        if (taken instanceof Response) return taken;
        const accepted = taken.events.length;
        return taken.pending === undefined ? json({ accepted }, 202) : json({ accepted, ...(await resultOf(c, taken.pending)) }, 200);
      };
      route('/hooks/:agent', ['POST'], 'emit', take);
      let sockets: readonly (HookSocket | undefined)[] = [];

      return {
        async start(url) {
          folders = hookFolders(values.data, url);
          const own = values.spool === 'off' ? [] : folders.map((folder) => join(folder, 'spool'));
          spools.start([...own, ...spoolFolders({ spool: values.spool, url, publicUrls: values['public-url'] })]);
          // Last: a call that comes before the spools are known would overtake those that wait in them.
          sockets = await Promise.all(folders.map((folder) => openHookSocket(folder, take, log)));
          await informCommands(settings.current()).catch((error: unknown) => {
            log.warn({ err: error }, 'cannot write the settings for hook commands: calls that wait have names and numbers only');
          });
          await keys.write(url).catch((error: unknown) => {
            log.error({ err: error }, 'cannot write the key for hook commands: they do not recognise this collector, and put their calls into the spool');
          });
        },
        async close() {
          // First: later calls wait in the spool.
          const closed = Promise.all(sockets.map(async (socket) => socket?.close()));
          // Agents that wait then ask in their own terminal.
          approvals.close();
          await Promise.all([imports.stop(), liveTokens.close()]);
          await closed;
          await keys.remove();
          await Promise.all([spools.close(), largeCalls.close()]);
        },
      };
    };
}

/** Waits for the answer to a permission prompt, or until the hook command is gone. */
async function resultOf(c: Context, pending: PendingApproval): Promise<ApprovalResult> {
  const { signal } = c.req.raw;
  const abandon = (): void => {
    pending.abandon();
  };
  if (signal.aborted) abandon();
  else signal.addEventListener('abort', abandon, { once: true });
  // The hook command ends unless this interim response tells it that waiting is worth it (RFC 9110 §15.2).
  (c.env as { readonly outgoing?: ServerResponse }).outgoing?.writeProcessing();
  return await pending.result;
}

/** Returns the highest capture level that a hook command allows. An unknown level counts as `none`, so that a mistake never shows more. */
function ceilingOf(c: Context): Capture | undefined {
  const text = c.req.header('aep-capture');
  return text === undefined ? undefined : (CAPTURES.find((capture) => capture === text) ?? 'none');
}
