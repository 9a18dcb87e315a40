export {
  type Collector,
  COLLECTOR,
  type CollectorOptions,
  type CollectorProgram,
  type CollectorSettings,
  type CollectorValues,
  startCollector,
} from './collector.js';
export { openBrowser } from './open-browser.js';
export { defineProgram, runCollector, type RunCollectorOptions } from './run-collector.js';
