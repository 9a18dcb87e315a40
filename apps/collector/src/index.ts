export { COLLECTOR, type CollectorSettings, startCollector } from './collector.js';
