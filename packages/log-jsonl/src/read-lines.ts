import { open } from 'node:fs/promises';

import { EventBytes } from '@aepkit/binding/internal/node';
import type { WireEvent } from '@aepkit/envelope';
import { orMissing } from '@aepkit/utils/files';

import { type Extent, parseLine } from './batches.js';
import type { Segment } from './segment.js';

/** Lines that are at most this far apart are fetched with one read. */
const MAX_SKIPPED_BYTES = 16_384;

/** Where a line was in a revision of its file, by default the first. */
export interface LineRef extends Extent {
  readonly revision?: number | undefined;
}

/** Returns the Event on each line, or undefined where it's damaged or its file is gone. */
export async function readLines(
  segment: Segment,
  lines: readonly LineRef[],
): Promise<(WireEvent | undefined)[]> {
  const { path, revisions } = segment;
  const texts = await revisions.whileStable(() =>
    readTexts(
      path,
      lines.map((line) => revisions.translate(line, line.revision)),
    ),
  );
  if (texts === undefined) return lines.map(() => undefined);
  // The Events keep their bytes, so they get a copy without the lines in between.
  const page = new EventBytes(Buffer.concat(texts));
  let end = 0;
  const wires = texts.map(({ length }) => {
    end += length;
    return parseLine(page, [end - length, end]);
  });
  if (wires.includes(undefined)) segment.reportDamage();
  return wires;
}

async function readTexts(path: string, lines: readonly Extent[]): Promise<Buffer[] | undefined> {
  const file = await orMissing(open(path));
  if (file === undefined) return undefined;
  const reads = joinNeighbors(lines).map(async ({ start, end, members }) => {
    const { buffer } = await file.read(Buffer.alloc(end - start), { position: start });
    return members.map(({ position, size }) =>
      buffer.subarray(position - start, position - start + size),
    );
  });
  return (await Promise.all(reads).finally(() => file.close())).flat();
}

function joinNeighbors(lines: readonly Extent[]) {
  const spans: { start: number; end: number; members: Extent[] }[] = [];
  for (const line of lines) {
    const { position, size } = line;
    const last = spans.at(-1);
    if (last !== undefined && position >= last.end && position - last.end <= MAX_SKIPPED_BYTES) {
      last.end = position + size;
      last.members.push(line);
    } else {
      spans.push({ start: position, end: position + size, members: [line] });
    }
  }
  return spans;
}
