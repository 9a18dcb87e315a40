export { type CollectorSettings, startCollector } from './collector.js';
