// To follow a hook call through the code, start in `hooks/route.ts`.
import { AGENTS } from '@aepkit/agents';
import { parseCeilings } from '@aepkit/agents/hook-client/protocol';
import { REDACTION } from '@aepkit/endpoint/plugins';
import { DATA_FOLDER, HISTORY } from '@aepkit/history/storage';
import { definePlugin, type Host, optional, type Services } from '@aepkit/plugin';

import { API } from '../core/index.js';
import { previewRoute } from './approvals/previews.js';
import { INGEST } from './ingest/index.js';
import { approvalTimes, loadCapture } from './ingest/setting-values.js';
import { hookSettings, type HookValues } from './ingest/settings.js';
import { lowerCommand } from './ingest/stored-commands.js';
import { TRACE_STEPS } from './ingest/trace-steps.js';
import { PROJECT_POLICY } from './projects/project-policy.js';
import { HOOK_SOCKET, LIVE_SESSIONS, REOPEN_SESSION } from './session/services.js';
import { SESSIONS, Sessions } from './session/sessions.js';
import { agentsRoute } from './setup/agents-route.js';
import { checkAgents } from './setup/doctor/check-agents.js';
import { checkCalls } from './setup/doctor/check-calls.js';
import { checkStart } from './setup/doctor/check-start.js';
import { PROGRAM } from './setup/program.js';
import { loadAgents } from './shared/agents.js';
import { mapHookError } from './shared/errors.js';
import { checkSharedStore } from './shared/shared-store.js';
import { wireHooks } from './wiring.js';

const needs = {
  api: API,
  history: HISTORY,
  data: DATA_FOLDER,
  redaction: REDACTION,
  program: optional(PROGRAM),
};

/** Turns agents' hook calls into Events, follows their sessions, and holds their requests. */
export const hooksPlugin = definePlugin({
  name: 'hooks',
  settings: hookSettings,
  needs,
  provides: [INGEST, TRACE_STEPS, LIVE_SESSIONS, SESSIONS, HOOK_SOCKET, REOPEN_SESSION],
  check(values) {
    checkSharedStore(hookSettings, values);
    parseCeilings(values);
    approvalTimes(values.hold, [...AGENTS.keys()]);
  },
  async *doctor(values, context) {
    yield* checkStart(values, context);
    yield* checkAgents(values.data, context);
    yield* checkCalls(values.data);
  },
  async setup(host, values, services) {
    const { redaction } = services;
    const initial = { ...values, ...redaction.values() };
    host.mapErrors(mapHookError);
    // Projects must not be forged, even in a collector that leaves out the projects plugin.
    host.hub.addPolicy(PROJECT_POLICY);
    if (values.store !== undefined) {
      setUpWithoutAgents(host, initial, services);
      return undefined;
    }

    const deps = { ...services, host, agents: await loadAgents(), secrets: redaction.secrets };
    const hooks = await wireHooks(deps, initial);
    const { ingest, sessions, reconciler, server, start, reload, stop } = hooks;
    redaction.onChange((changed) => reload({ ...ingest.adapters.config.values, ...changed }));
    host.provide(INGEST, ingest);
    host.provide(TRACE_STEPS, ingest.traces);
    host.provide(LIVE_SESSIONS, sessions);
    host.provide(SESSIONS, sessions);
    host.provide(REOPEN_SESSION, (name, process) => reconciler.reopen(name, process));
    host.provide(HOOK_SOCKET, (path, handle) => void server.socketRoutes.set(path, handle));
    return { start, reload: (changed) => reload({ ...changed, ...redaction.values() }), stop };
  },
});

/** Collectors that share a database take no hook calls, but still store commands. */
function setUpWithoutAgents(host: Host, values: HookValues, services: Services<typeof needs>) {
  const { api, history, redaction } = services;
  const { secrets } = redaction;
  let capture = loadCapture(values);
  redaction.onChange((changed) => {
    capture = loadCapture({ ...values, ...changed });
  });
  host.hub.storeCommandsAs((command) => lowerCommand(command, { ...capture, secrets }));
  agentsRoute(api);
  previewRoute(api, []);

  const sessions = new Sessions({
    hub: host.hub,
    log: host.log,
    history,
    instance: host.id,
    hookIngest: { add: () => Promise.resolve([]) },
    markArmed: () => undefined,
  });
  host.provide(LIVE_SESSIONS, sessions);
  host.provide(SESSIONS, sessions);
  for (const service of [INGEST, TRACE_STEPS, REOPEN_SESSION, HOOK_SOCKET]) {
    host.provide<unknown>(service, undefined);
  }
}
