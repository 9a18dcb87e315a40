export { AGENT, SESSION_PREFIX } from './endpoint/target.js';
