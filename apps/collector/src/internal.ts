export { COLLECTOR } from './collector.js';
