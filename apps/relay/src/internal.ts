export { RELAY } from './relay.js';
