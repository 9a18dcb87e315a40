export type { CommandStatus } from './command.js';
export { type DataLayout, UserData } from './user-data.js';
export { InstallationError, type InstallationErrorCode } from './errors.js';
export { Installation } from './installation.js';
export { nodePath } from './node.js';
export { type InstallPaths, installPaths, type Origin } from './paths.js';
export { tunnelCommand } from './ssh.js';
export { removeFolders } from './remove-folders.js';
export type { ProfileLine } from './shell-profile.js';
