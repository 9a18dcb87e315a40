// To follow a hook call through the code, start in `hooks/route.ts`.
import { AGENTS } from '@aepkit/agents';
import { parseCeilings } from '@aepkit/agents/hook-client/protocol';
import { REDACTION } from '@aepkit/endpoint/plugins';
import { DATA_FOLDER, HISTORY } from '@aepkit/history/storage';
import { definePlugin, optional } from '@aepkit/plugin';

import { API } from '../core/index.js';
import { INGEST } from './ingest/index.js';
import { approvalTimes } from './ingest/setting-values.js';
import { hookSettings } from './ingest/settings.js';
import { TRACE_STEPS } from './ingest/trace-steps.js';
import { PROJECT_POLICY } from './projects/project-policy.js';
import { HOOK_SOCKET, LIVE_SESSIONS, REOPEN_SESSION } from './session/services.js';
import { SESSIONS } from './session/sessions.js';
import { checkAgents } from './setup/doctor/check-agents.js';
import { checkCalls } from './setup/doctor/check-calls.js';
import { checkStart } from './setup/doctor/check-start.js';
import { PROGRAM } from './setup/program.js';
import { loadAgents } from './shared/agents.js';
import { mapHookError } from './shared/errors.js';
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
    // Projects must not be forged, even in a monitor that leaves out the projects plugin.
    host.hub.addPolicy(PROJECT_POLICY);

    const deps = { ...services, host, agents: await loadAgents(), secrets: redaction.secrets };
    const hooks = await wireHooks(deps, initial);
    const { ingest, sessions, trackers, server, start, reload, stop } = hooks;
    redaction.onChange((changed) => reload({ ...ingest.adapters.config.values, ...changed }));
    host.provide(INGEST, ingest);
    host.provide(TRACE_STEPS, ingest.traces);
    host.provide(LIVE_SESSIONS, sessions);
    host.provide(SESSIONS, sessions);
    host.provide(REOPEN_SESSION, (name, process) => trackers.reopen(name, process));
    host.provide(HOOK_SOCKET, (path, handle) => void server.socketRoutes.set(path, handle));
    return { start, reload: (changed) => reload({ ...changed, ...redaction.values() }), stop };
  },
});
