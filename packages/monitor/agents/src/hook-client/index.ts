export { runHook } from './hook.js';
export { deliverSpool } from './hook-record.js';
export type { Environment } from './environment.js';
export { findSpools, type FoundSpool, readSpoolStats } from './find-spools.js';
export { type HookTarget, findHookTarget } from './hook-target.js';
export { agentFolderVariables, isListening, launchMonitor, monitorLog } from './start-monitor.js';
export { readSettingsProblem } from './settings-problem.js';
