export type { CommandStatus } from './command.js';
export { InstallationError, type InstallationErrorCode } from './errors.js';
export { Installation } from './installation.js';
export { nodePath } from './node.js';
export { type LastingPaths, lastingPaths, type Origin } from './places.js';
export type { ProfileLine } from './shell-profile.js';
