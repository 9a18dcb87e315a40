import { createSampleWork } from '../../../scripts/sample-work.mjs';
import type { TestCollector } from './collector.js';

/** Imports one session of the sample work, and returns its path in the page. */
export async function importSample(collector: TestCollector, session: string): Promise<string> {
  await collector.import(createSampleWork().filter((event) => event.session === session));
  return `/s/${await collector.idOf(session)}`;
}
