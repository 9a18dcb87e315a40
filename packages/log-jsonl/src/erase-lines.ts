// Every line keeps its number, which is how `aep tail` finds its place in the result.
import { EventBytes } from '@aepkit/binding/internal/node';
import { attributesOf, hasSessionPrefix } from '@aepkit/envelope/internal';
import { gateTrusted } from '@aepkit/taxonomy/internal';
import { ignoreErrors } from '@aepkit/utils';
import { Slices } from '@aepkit/utils/slices';

import { isIndented, LF, parseLine, parseMarker, SPACE } from './batches.js';
import type { Shift } from './revisions.js';

const SESSION_MEMBER = /"session"\s*:\s*("(?:[^"\\]|\\.)*")/g;

/** Where Events start, according to an index that has all of a file's batches. */
export interface Listed {
  /** Those under the prefix. */
  readonly own: ReadonlySet<number>;
  /** Those without a position. No marker counts indented lines, so damage only shows here. */
  readonly unpositioned: ReadonlySet<number>;
}

interface ErasedLines {
  /** The file's new content. */
  readonly chunks: readonly Buffer[];
  /** One for each line that has changed. */
  readonly shifts: readonly Shift[];
  /** The session of each Event that was lowered. */
  readonly sessions: readonly string[];
  /** Whether the index was right, so that it only has to follow the shifts. */
  readonly isAsListed: boolean;
}

/** Parses every line, unless the Events under the prefix are where they're `listed`. */
export async function eraseLines(
  bytes: Buffer,
  prefix: string,
  listed?: Listed,
): Promise<ErasedLines> {
  const lines = new EventBytes(bytes);
  const chunks: Buffer[] = [];
  const shifts: Shift[] = [];
  const sessions: string[] = [];
  const unseen = new Set(listed?.own);
  const canSkip = (start: number): boolean =>
    listed?.own.has(start) === false &&
    (!isIndented(bytes, start) || listed.unpositioned.has(start + 1));

  /** Returns what takes a line's place, if it has to change. */
  function erase(start: number, end: number): Buffer | undefined {
    const wire = parseLine(lines, [start, end]);
    if (wire === undefined) return blankOut(bytes.subarray(start, end), prefix);
    const { session } = attributesOf(wire);
    if (session === undefined || !hasSessionPrefix(session, [prefix])) return undefined;
    unseen.delete(start);
    const lowered = gateTrusted(wire, 'none');
    if (lowered === wire) return undefined;
    sessions.push(session);
    return Buffer.from(lowered.json);
  }

  const slices = new Slices();
  let copied = 0;
  let distance = 0;
  for (let position = 0, end; position < bytes.length; position = end + 1) {
    const lineFeed = bytes.indexOf(LF, position);
    end = lineFeed < 0 ? bytes.length : lineFeed;
    if (canSkip(position)) continue;
    await slices.next();
    const line = erase(position, end);
    if (line !== undefined) {
      chunks.push(bytes.subarray(copied, position), line);
      copied = end;
      distance += line.length - (end - position);
      shifts.push({ position, distance });
    }
  }
  if (unseen.size > 0) return await eraseLines(bytes, prefix);
  chunks.push(bytes.subarray(copied));
  return { chunks, shifts, sessions, isAsListed: listed !== undefined };
}

/** A line that's cut off or damaged can't be lowered, so it only stays if it's someone else's. */
function blankOut(line: Buffer, prefix: string): Buffer | undefined {
  const text = line.toString();
  const named = Array.from(text.matchAll(SESSION_MEMBER), ([, json = '']) =>
    ignoreErrors(() => JSON.parse(json) as string),
  );
  const isOthers = named.length > 0 && !named.some((name) => hasSessionPrefix(name, [prefix]));
  if (isOthers || parseMarker(text) !== undefined) return undefined;
  // A line that lost its indentation would count toward its batch, and hide that batch's Events.
  const blank = Buffer.from(line).fill(SPACE, isIndented(line, 0) ? ' {'.length : 0);
  return blank.equals(line) ? undefined : blank;
}
