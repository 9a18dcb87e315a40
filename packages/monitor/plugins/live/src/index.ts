import { rulesPlugin } from './approvals/rules.js';
import { guardrailsPlugin } from './guardrails/index.js';
import { hooksPlugin } from './hooks/index.js';
import { limitsPlugin } from './limits/index.js';
import { repliesPlugin } from './replies/index.js';
import { localAgentsPlugin } from './setup/local-agents.js';
import { loginServicePlugin } from './setup/login-service.js';
import { steeringPlugin } from './steering/index.js';
import { terminalPlugin } from './terminal/index.js';

/**
 * The plugins of this package, each after those whose services it needs. Plugins stop in reverse
 * order, so paused agents are released while `hooks` can still store that.
 */
export const LIVE_PLUGINS = [
  hooksPlugin,
  localAgentsPlugin,
  loginServicePlugin,
  limitsPlugin,
  terminalPlugin,
  repliesPlugin,
  steeringPlugin,
  guardrailsPlugin,
  rulesPlugin,
] as const;

export {
  HOOK_SOCKET,
  hookFolders,
  hooksPlugin,
  LIVE_SESSIONS,
  PROGRAM,
  TRACE_STEPS,
} from './hooks/index.js';
export { PAUSES } from './steering/index.js';
export { FIND_TERMINAL } from './terminal/index.js';

export type {
  AgentPlugins,
  HookControl,
  LiveSessionInfo,
  LiveSessions,
  Program,
  SessionName,
  SessionSteps,
  TraceSteps,
} from './hooks/index.js';
export type { PauseQuestion, Pauses } from './steering/index.js';
export type { FindTerminal, SessionPane, TmuxPane } from './terminal/index.js';
