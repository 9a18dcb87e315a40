// Drives a history's database without a writer thread, so that a test decides when each step runs.
import type { Database } from '../src/database.js';
import { deriveSome } from '../src/derive.js';
import { readState } from '../src/schema.js';

/** Derives for `ms`, or a single page for 0. Returns whether rows and search are complete. */
export function derive(db: Database, ms = Infinity): boolean {
  return deriveSome(db, { part: 'search', upTo: readState(db).offset }, ms);
}
