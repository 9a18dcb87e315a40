export {
  type Collector,
  COLLECTOR,
  type CollectorOptions,
  type CollectorProgram,
  type CollectorSettings,
  type CollectorValues,
  startCollector,
} from './collector.js';
export { runCollector } from './run-collector.js';
