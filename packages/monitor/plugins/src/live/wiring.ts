// Builds the objects behind the hooks plugin in dependency order, and starts and stops them.
import { AGENTS } from '@aepkit/agents';
import type { Redaction } from '@aepkit/endpoint/plugins';
import type { AddRoute } from '@aepkit/model/api/server';
import { backgroundTimers, within } from '@aepkit/utils';

import { Approvals } from './approvals/approvals.js';
import { reopenIfAnswerIsLost } from './approvals/held-requests.js';
import { servePreviews } from './approvals/previews.js';
import { serveProgramPreviews } from './approvals/program-previews.js';
import { ServerPrompts } from './approvals/server-prompts.js';
import { Moves } from './handoff/moves.js';
import { HookServer } from './hooks/hook-server.js';
import { HookRoute } from './hooks/route.js';
import { HOOKS } from './ingest/hook-principal.js';
import { createIngest, type Ingest, type IngestDeps } from './ingest/index.js';
import { needsRedaction } from './ingest/other-programs.js';
import { approvalTimes, isSameForCommands } from './ingest/setting-values.js';
import type { HookValues } from './ingest/settings.js';
import { lowerCommand } from './ingest/stored-commands.js';
import { Reconciler } from './session/reconciler.js';
import { Sessions, type SessionsDeps } from './session/sessions.js';
import { Trackers, type TrackersDeps } from './session/trackers.js';
import { agentsRoute } from './setup/agents-route.js';
import type { Program } from './setup/program.js';

/** How long startup waits for sessions to recover. Slower ones finish in the background. */
const RECOVERY_TIMEOUT_MS = 5000;

interface WiringDeps extends IngestDeps {
  readonly api: AddRoute;
  readonly redaction: Redaction;
  readonly program: Program | undefined;
}

export async function wireHooks(deps: WiringDeps, values: HookValues) {
  const { host, api, history, data, program, redaction } = deps;
  const ingest = createIngest(deps, values);
  const live = await wireSessions(deps, ingest, (isArmed) => server.markArmed(isArmed));
  const { sessions, trackers, reconciler } = live;
  const { approvals, serverPrompts } = wireApprovals(deps, ingest, live);
  const { limits } = host.backend;
  const route = new HookRoute({ ...ingest, ...live, limits, approvals, serverPrompts });
  const startCommand = program?.startCommand;
  const server: HookServer = new HookServer({ host, data, ingest, route, startCommand });

  host.hub.storeCommandsAs((command) => lowerCommand(command, ingest.adapters.config.options));
  redaction.setMonitorRules({
    removesKnownSecrets: (type, from) => needsRedaction(type, from, ingest.adapters.config.options),
  });
  const programPreviews = serveProgramPreviews(host, history);
  servePreviews({ api, hub: host.hub, instance: host.id }, [approvals, programPreviews]);
  agentsRoute(api, { data, ingest, trackers });
  server.addRoutes();

  async function start(url: string): Promise<void> {
    const spools = server.watchSpools(url);
    server.markArmed(false);
    void reconciler.watch();
    await server.listen(url, spools);
    await within(backgroundTimers, RECOVERY_TIMEOUT_MS, sessions.recover());
  }

  /** The steps that can fail come first, so that a failure leaves the old settings in effect. */
  async function reload(newValues: HookValues): Promise<void> {
    const config = ingest.adapters.loadConfig(newValues);
    // New lines in `redact-file` must apply even on a full disk.
    if (!isSameForCommands(config.values, ingest.adapters.config.values)) {
      await server.writeSettings(config.values);
    }
    ingest.adapters.apply(config);
    ingest.traces.reload();
  }

  async function stop(): Promise<void> {
    programPreviews.close();
    // The sockets close first, so that new hook calls go to the spool.
    await Promise.all([server.close(), sessions.close(), reconciler.close()]);
    await Promise.all([ingest.findSpools()?.close(), ingest.largeCalls.close()]);
    await ingest.stats.close();
  }

  return { ingest, sessions, trackers, server, start, reload, stop };
}

async function wireSessions(
  { host, agents, history }: WiringDeps,
  ingest: Ingest,
  markArmed: SessionsDeps['markArmed'],
) {
  const { id: instance, hub, state, logger } = host;
  const { adapters, hookIngest, largeCalls, flushSpools } = ingest;
  const sessions = new Sessions({ hub, hookIngest, history, instance, markArmed, logger });
  const moves = new Moves({ sessions, history, logger });
  const deps: TrackersDeps = {
    sessions,
    agents,
    adapters: adapters.byAgent,
    hookIngest,
    history,
    state,
    logger,
    createAdapter: (agent) => adapters.createForTranscript(agent),
    readStep: (step, adapter, options) =>
      largeCalls.readStep(step, { adapter, options, caller: HOOKS }),
    flushSpools,
  };
  const trackers = await Trackers.open(deps);
  const reconciler = new Reconciler({
    ...deps,
    trackers,
    checkRequests: (adapter, observation) => reopenIfAnswerIsLost(history, adapter, observation),
    onMove: (from, move) => moves.add(from, move),
  });
  hookIngest.setObserver({
    async beforeCall(record) {
      await moves.follow(record);
      await reconciler.beforeCall(record);
    },
    consultSources: (record) => trackers.consultSources(record),
    findClaimant: (agent) => sessions.targets.find(agent),
    onStored(record) {
      trackers.hookCalled(record);
      void moves.follow(record);
    },
    onEvents: (name, events) => sessions.get(name)?.onEvents(events),
  });
  return { sessions, trackers, reconciler };
}

function wireApprovals(
  { host, agents, history }: WiringDeps,
  { adapters, hookIngest }: Ingest,
  { sessions, reconciler }: Awaited<ReturnType<typeof wireSessions>>,
) {
  const { id: instance, ignored, logger } = host;
  const times = approvalTimes(adapters.config.values.hold, [...AGENTS.keys()]);
  const approvals = new Approvals({ sessions, hookIngest, history, times, instance, logger });
  const deps = {
    agents,
    adapters: adapters.byAgent,
    approvals,
    hookIngest,
    reconciler,
    ignored,
    logger,
  };
  const serverPrompts = sessions.addPart({ create: (session) => new ServerPrompts(session, deps) });
  return { approvals, serverPrompts };
}
