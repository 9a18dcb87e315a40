// The `@aepkit/monitor-plugins/live/launch` entry point, which `aep new` uses. It loads no plugins.
export {
  checkTmux,
  closePrivateTerminal,
  findPrivateTerminal,
  listPrivateTerminals,
  type PrivateTerminal,
  readPrivateTerminal,
} from '../terminal/private-terminal.js';
export { isStaleLink } from '../terminal/socket-link.js';
export { checkPrompt, typePrompt } from './first-prompt.js';
export { findResumeFolder } from './folders.js';
export { loadStartableAgents, type StartableAgent, startAgent } from './start-agent.js';
