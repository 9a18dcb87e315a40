export { runCollector, startCollector } from './collector.js';
export { ownerTokenFile } from './data-folder.js';
export { saveSettings } from './live-settings.js';

export type { Collector, CollectorProgram } from './collector.js';
export type { FoundTranscripts, ImportProgress } from './transcripts/import-job.js';
export type { ImportTotals } from './transcripts/import-count.js';
export type { UplinkState } from './uplink/sender.js';
