export type { CommandStatus } from './command.js';
export { InstallationError, type InstallationErrorCode } from './errors.js';
export { Installation } from './installation.js';
export { nodePath } from './node.js';
export { type InstallPaths, installPaths, type Origin } from './paths.js';
export type { ProfileLine } from './shell-profile.js';
