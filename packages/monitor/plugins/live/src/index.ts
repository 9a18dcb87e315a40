import { rulesPlugin } from './approvals/rules.js';
import { guardrailsPlugin } from './guardrails/index.js';
import { handoffPlugin } from './handoff/index.js';
import { hooksPlugin } from './hooks/plugin.js';
import { launchPlugin } from './launch/plugin.js';
import { limitsPlugin } from './limits/index.js';
import { repliesPlugin } from './replies/index.js';
import { localAgentsPlugin } from './setup/local-agents.js';
import { loginServicePlugin } from './setup/login-service.js';
import { steeringPlugin } from './steering/index.js';
import { terminalPlugin } from './terminal/index.js';

/**
 * The plugins of this package, each after those whose services it needs. The parts that they add to
 * a live session recover in the same order.
 */
export const LIVE_PLUGINS = [
  hooksPlugin,
  localAgentsPlugin,
  loginServicePlugin,
  terminalPlugin,
  repliesPlugin,
  steeringPlugin,
  guardrailsPlugin,
  limitsPlugin,
  launchPlugin,
  handoffPlugin,
  rulesPlugin,
] as const;

export { hooksPlugin, PROGRAM } from './hooks/plugin.js';
export { hookFolders } from './hooks/socket.js';
export { HOOK_SOCKET, LIVE_SESSIONS } from './session/services.js';
export { TRACE_STEPS } from './session/trace-steps.js';
export { PAUSES } from './steering/index.js';
export { FIND_TERMINAL } from './terminal/index.js';

export type { Program } from './hooks/plugin.js';
export type { AgentEntry } from './limits/gauge-store.js';
export type { LiveSessionInfo, LiveSessions } from './session/services.js';
export type { SessionName } from './session/session-name.js';
// Only so that a list of plugins has a type that can be named. The service itself is private.
export type { Sessions } from './session/sessions.js';
export type { SessionSteps, TraceSteps } from './session/trace-steps.js';
export type { PauseRequest, Pauses } from './steering/index.js';
export type { FindTerminal, Pane, SessionPane, Snapshot } from './terminal/index.js';
