import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { type FileHandle, open as openFile } from 'node:fs/promises';
import { join } from 'node:path';

import type { Replayed, Sender } from '@aepkit/hub';
import { replayRemaining } from '@aepkit/hub/internal';
import { buildWire, tempDir } from '@aepkit/testkit';
import { onTestFinished, vi } from 'vitest';

import { type FileLog, type FileLogOptions, openFileLog } from '../src/index.js';
import { Segments } from '../src/segments.js';

export const event = (seq: number, more = {}) => buildWire({ id: `e${seq}`, seq, ...more });
export const padded = (seq: number, length: number, more = {}) =>
  event(seq, { data: { text: 'x'.repeat(length) }, ...more });
export const range = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, index) => from + index);
export const sender = (name: string): Sender => ({ name, mayAdopt: false, isExempt: () => false });

export async function setup(name = 'events') {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const path = dir.file(name);
  const files = () =>
    readdirSync(path)
      .filter((file) => file.endsWith('.jsonl'))
      .map((file) => join(path, file));
  return {
    path,
    files,
    size: () => files().reduce((sum, file) => sum + statSync(file).size, 0),
    /** Rewrites the lines of the oldest file, after the marker that the log began with. */
    edit(change: (lines: string[]) => string[]) {
      const [file = ''] = files();
      const [first = '', ...lines] = readFileSync(file, 'utf8').split('\n');
      writeFileSync(file, [first, ...change(lines)].join('\n'));
    },
    async open(options: Partial<FileLogOptions> = {}) {
      const log = await openFileLog({ path, ...options });
      onTestFinished(log.close);
      return log;
    },
  };
}

export const seqsOf = (steps: readonly Replayed[]) =>
  steps.flatMap((step) => (step.type === 'event' ? step.wire.event.seq : []));

/** Returns the `seq` of each Event after an offset, and `gap` where the first ones are missing. */
export async function read(log: FileLog, offset = 0, upTo = log.offset()) {
  const chunks = await Array.fromAsync(replayRemaining(log, offset, upTo));
  return chunks.flatMap<unknown>((chunk) => (chunk === 'gap' ? chunk : seqsOf(chunk)));
}

export async function readAll(log: FileLog) {
  return seqsOf((await Array.fromAsync(log.replay({ type: 'all' }, log.offset()))).flat());
}

/** Counts the blocks that are read in full. */
export function countScans() {
  const read = vi.spyOn(Segments.prototype, 'read');
  onTestFinished(() => read.mockRestore());
  return read;
}

/** Returns the prototype of all file handles, to spy on. */
export async function fileMethods(): Promise<FileHandle> {
  const file = await openFile(import.meta.filename);
  await file.close();
  return Object.getPrototypeOf(file) as FileHandle;
}
