export { runCollector, startCollector } from './collector.js';
export { ownerTokenFile } from './data-folder.js';
export { saveSettings } from './live-settings.js';

export type { Collector, CollectorProgram } from './collector.js';
