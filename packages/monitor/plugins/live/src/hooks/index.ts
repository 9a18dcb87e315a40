export {
  type CommandHandler,
  type CommandVerdict,
  type ReceivedCommand,
  rejectCommand,
} from './control-targets.js';
export type { PausePointArrival, PausePointId } from './pause-points.js';
export { hooksPlugin, PROGRAM, type Program } from './plugin.js';
export { hookFolders } from './socket.js';
export { AGENT_PLUGINS, HOOK_CONTROL, HOOK_SOCKET, LIVE_SESSIONS } from './services.js';
export { toSessionKey } from './session-name.js';
export type { AgentPlugins, HookControl, LiveSessionInfo, LiveSessions } from './services.js';
export type { SessionName } from './session-name.js';
export { type SessionSteps, TRACE_STEPS, type TraceSteps } from './trace-steps.js';
