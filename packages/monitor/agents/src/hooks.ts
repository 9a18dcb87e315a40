// Installs, checks and removes aepkit's hooks.
export { findAddOns, installAddOn, uninstallAddOn } from './add-ons.js';
export { HookError } from './errors.js';
export { removeHookPrograms, writeHookFolder } from './hook-folder.js';
export { describeProblem } from './hook-problems.js';
export { describeHooks, hookStatus, hookStatuses, isConnected } from './hook-status.js';
export { installHooks, uninstallHooks } from './install-hooks.js';
export { hookedProjects } from './install-record.js';
export { areFoldersHidden, findAllowRules, hideFolders, unhideFolders } from './permissions.js';
export { isProbe, sendProbe } from './probe.js';
export { textDiff } from './settings-file.js';
export { type Removal, uninstallAll } from './uninstall-all.js';

export type { HookProblem, HookProblemCode } from '@aepkit/adapters/kit';
export type { AddOnName, AddOnOptions, AddOnStatus } from './add-ons.js';
export type { HookChange } from './change-settings.js';
export type { HookErrorCode } from './errors.js';
export type { HookStatus, StatusOptions } from './hook-status.js';
export type { HookOptions, InstallOptions, UninstallOptions } from './install-hooks.js';
export type { LostCalls } from './lost-calls.js';
export type { AllowRule, HideOptions } from './permissions.js';
export type { ProbeOptions } from './probe.js';
export type { SettingsChange } from './settings-file.js';
