export { RELAY, type RelaySettings, startRelay } from './relay.js';
