export {
  adapter,
  AGENT,
  coverage,
  createAdapter,
  createHookSettings,
  hookSettings,
  replies,
} from './adapter.js';
export { showsSession, startup } from './startup.js';
export { steering } from './steering.js';
