// Goes by a file's lines instead of its index, which lacks those of torn and damaged batches. Every
// line keeps its number, which is how `aep tail` finds its place in the result.
import { EventBytes } from '@aepkit/binding/internal/node';
import { attributesOf, hasSessionPrefix } from '@aepkit/envelope/internal';
import { gateTrusted } from '@aepkit/taxonomy/internal';
import { ignoreErrors } from '@aepkit/utils';
import { Slices } from '@aepkit/utils/slices';

import { isIndented, LF, parseLine, parseMarker, SPACE } from './batches.js';
import type { Shift } from './revisions.js';

const SESSION_MEMBER = /"session"\s*:\s*("(?:[^"\\]|\\.)*")/g;

export interface ErasedLines {
  /** The file's new content. */
  readonly chunks: readonly Buffer[];
  /** One for each line that has changed. */
  readonly shifts: readonly Shift[];
  /** The session of each Event that was lowered. */
  readonly sessions: readonly string[];
}

export async function eraseLines(bytes: Buffer, prefix: string): Promise<ErasedLines> {
  const lines = new EventBytes(bytes);
  const chunks: Buffer[] = [];
  const shifts: Shift[] = [];
  const sessions: string[] = [];

  /** Returns what takes a line's place, if it has to change. */
  function erase(start: number, end: number): Buffer | undefined {
    const wire = parseLine(lines, [start, end]);
    if (wire === undefined) return blankOut(bytes.subarray(start, end), prefix);
    const { session } = attributesOf(wire);
    if (session === undefined || !hasSessionPrefix(session, [prefix])) return undefined;
    const lowered = gateTrusted(wire, 'none');
    if (lowered === wire) return undefined;
    sessions.push(session);
    return Buffer.from(lowered.json);
  }

  const slices = new Slices();
  let copied = 0;
  let distance = 0;
  for (let position = 0; position < bytes.length;) {
    await slices.next();
    const lineFeed = bytes.indexOf(LF, position);
    const end = lineFeed < 0 ? bytes.length : lineFeed;
    const line = erase(position, end);
    if (line !== undefined) {
      chunks.push(bytes.subarray(copied, position), line);
      copied = end;
      distance += line.length - (end - position);
      shifts.push({ position, distance });
    }
    position = end + 1;
  }
  chunks.push(bytes.subarray(copied));
  return { chunks, shifts, sessions };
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
