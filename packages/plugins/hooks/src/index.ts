export { saveChoices } from './choices.js';
export { hooksPlugin, PROGRAM, type Program } from './plugin.js';
export { hookFolders } from './socket.js';
export { type SessionSteps, TRACE_STEPS, type TraceSteps } from './trace-steps.js';
