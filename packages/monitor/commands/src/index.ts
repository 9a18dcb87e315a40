export {
  isHiddenInHome,
  isInWorkspace,
  isUserOnlyPath,
  scratchRoot,
} from './client/agent-scope.js';
export { findLocalCollector } from './client/local-collector.js';
export { COMMANDS } from './commands.js';
export { type App, MonitorContext, type Servers } from './context.js';
