export { type RelaySettings, startRelay } from './relay.js';
