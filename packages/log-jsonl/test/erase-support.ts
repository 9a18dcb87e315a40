import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { WireEvent } from '@aepkit/envelope';
import type { Replayed, ReplayFrom, ReplayHint } from '@aepkit/hub';
import { gate } from '@aepkit/taxonomy';

import type { FileLog, FileLogOptions } from '../src/index.js';
import { event, range, sender, setup } from './support.js';

export const SECRET = 'confidential';
const SMALL_PAGES = { maxFileBytes: 2500, blockBytes: 600, pageRows: 2, minFileBytes: 1 };
const SESSIONS = ['kim', 'kimberly', 'kim/chat'];

/** A line with `data` shrinks when it's erased, and one without grows. */
export function numbered(n: number, more = {}): WireEvent {
  const session = SESSIONS[n % 3];
  const text = (session === 'kimberly' ? 'é' : SECRET).repeat(5);
  return event(n, { session, data: n % 4 === 0 ? undefined : { text }, ...more });
}

export const erased = (wire: WireEvent): string =>
  wire.event.session === 'kimberly' ? wire.json : gate(wire, 'none').json;

export const textsOf = (steps: readonly Replayed[]) =>
  steps.flatMap((step) => (step.type === 'event' ? step.wire.json : []));

export const IN_LOG_ORDER: ReplayFrom = { type: 'offset', offset: 0, skipEvicted: true };

export async function readTexts(log: FileLog, hint?: ReplayHint) {
  return textsOf((await Array.fromAsync(log.replay(IN_LOG_ORDER, log.offset(), hint))).flat());
}

/** Returns the names of all files in a folder that have a text. */
export function grep(path: string, text: string): string[] {
  return readdirSync(path, { recursive: true, withFileTypes: true })
    .filter(
      (file) => file.isFile() && readFileSync(join(file.parentPath, file.name)).includes(text),
    )
    .map(({ name }) => name);
}

/** Opens a log with Events in several files, the last of which is still open. */
export async function setupFilled(count = 18, options: Partial<FileLogOptions> = {}) {
  const store = await setup();
  const errors: unknown[] = [];
  const open = (more: Partial<FileLogOptions> = {}) =>
    store.open({
      pageSizes: SMALL_PAGES,
      onError: (error) => errors.push(error),
      ...options,
      ...more,
    });
  const log = await open();
  const wires = range(0, count).map((n) => numbered(n));
  for (let n = 0; n < count; n += 3) await log.append(wires.slice(n, n + 3), sender('app'));
  return { ...store, open, log, wires, errors };
}
