// Entry `@aepkit/plugin-live/launch`: what `aep new` shares with the collector. It loads no plugin.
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
