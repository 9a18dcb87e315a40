import { guardrailsPlugin } from './guardrails/index.js';
import { handoffPlugin } from './handoff/index.js';
import { hooksPlugin } from './hooks-plugin.js';
import { launchPlugin } from './launch/plugin.js';
import { limitsPlugin } from './limits/index.js';
import { projectsPlugin } from './projects/index.js';
import { repliesPlugin } from './replies/index.js';
import { localAgentsPlugin } from './setup/local-agents.js';
import { loginServicePlugin } from './setup/login-service.js';
import { setupPlugin } from './setup/setup-routes.js';
import { steeringPlugin } from './steering/index.js';
import { terminalPlugin } from './terminal/index.js';
import { transcriptsPlugin } from './transcripts/index.js';

/** This package's plugins in dependency order. Their session parts recover in the same order. */
export const LIVE_PLUGINS = [
  hooksPlugin,
  projectsPlugin,
  transcriptsPlugin,
  setupPlugin,
  localAgentsPlugin,
  loginServicePlugin,
  terminalPlugin,
  repliesPlugin,
  steeringPlugin,
  guardrailsPlugin,
  limitsPlugin,
  launchPlugin,
  handoffPlugin,
] as const;

export { hooksPlugin } from './hooks-plugin.js';
export { TRACE_STEPS } from './ingest/trace-steps.js';
export { HOOK_SOCKET, LIVE_SESSIONS } from './session/services.js';
export { PROGRAM } from './setup/program.js';
export { hookFolders } from './shared/hook-folders.js';
export { PAUSES } from './steering/index.js';
export { FIND_TERMINAL } from './terminal/index.js';

export type { SessionSteps, TraceSteps } from './ingest/trace-steps.js';
export type { AgentEntry } from './limits/gauge-store.js';
export type { LiveSessionInfo, LiveSessions } from './session/services.js';
export type { Program } from './setup/program.js';
export type { SessionName } from './shared/session-name.js';
export type { PauseRequest, Pauses } from './steering/index.js';
export type { FindTerminal, Pane, SessionPane, Snapshot } from './terminal/index.js';

// These services are private. Their types are only exported so that a plugin list can be declared.
export type { Ingest } from './ingest/index.js';
export type { Sessions } from './session/sessions.js';
