export { limitsOf } from './coverage.js';
export { AGENTS } from './list.js';

export type { Coverage, Subject } from './coverage.js';
export type { Agent } from './list.js';
export type { AgentPlace, HookSettings, HookSituation, InstalledHook, StrictVersions, SwitchFile } from './hook-settings.js';
