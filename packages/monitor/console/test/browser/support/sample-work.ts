import { createSampleWork } from '../../../scripts/sample-work.mjs';
import type { TestMonitor } from './monitor.js';

/** Imports one session of the sample work, and returns its path in the page. */
export async function importSample(monitor: TestMonitor, session: string): Promise<string> {
  await monitor.import(createSampleWork().filter((event) => event.session === session));
  return `/s/${await monitor.idOf(session)}`;
}
