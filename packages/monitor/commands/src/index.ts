export {
  isHiddenInHome,
  isInWorkspace,
  isUserOnlyPath,
  scratchRoot,
} from './client/agent-scope.js';
export { findLocalServer } from './client/local-server.js';
export { COMMANDS } from './commands.js';
export { type App, MonitorContext, type Servers } from './context.js';
