export {
  type CommandHandler,
  type CommandVerdict,
  type ReceivedCommand,
  rejectCommand,
} from '../session/control-targets.js';
export type { PausePointArrival, PausePointId } from '../steering/pause-points.js';
export { hooksPlugin, PROGRAM, type Program } from './plugin.js';
export { hookFolders } from './socket.js';
export { AGENT_PLUGINS, HOOK_CONTROL, HOOK_SOCKET, LIVE_SESSIONS } from '../session/services.js';
export { toSessionKey } from '../session/session-name.js';
export type {
  AgentPlugins,
  HookControl,
  LiveSessionInfo,
  LiveSessions,
} from '../session/services.js';
export type { SessionName } from '../session/session-name.js';
export { type SessionSteps, TRACE_STEPS, type TraceSteps } from '../session/trace-steps.js';
