export { guardrailsPlugin } from './guardrails/index.js';
export {
  HOOK_SOCKET,
  hookFolders,
  hooksPlugin,
  LIVE_SESSIONS,
  PROGRAM,
  TRACE_STEPS,
} from './hooks/index.js';
export { limitsPlugin } from './limits/index.js';
export { localAgentsPlugin } from './local-agents/index.js';
export { loginServicePlugin } from './login-service/index.js';
export { repliesPlugin } from './replies/index.js';
export { rulesPlugin } from './rules/index.js';
export { PAUSES, steeringPlugin } from './steering/index.js';
export { FIND_TERMINAL, terminalPlugin } from './terminal/index.js';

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
