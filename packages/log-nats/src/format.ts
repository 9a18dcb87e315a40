// A message is one line of JSON, its `Label`, followed by content. Content that's too large is
// published first, in parts, and the message that counts then lists their sequence numbers.
import { randomBytes } from 'node:crypto';

import { EventBytes, type FramePart, joinParts } from '@aepkit/binding/internal/node';
import type { WireEvent } from '@aepkit/envelope';
import { attributesOf, textOf } from '@aepkit/envelope/internal';
import type { Admission, Loss } from '@aepkit/hub';
import { storedEvent } from '@aepkit/hub/internal';
import { isObject, tryParseJson } from '@aepkit/utils';

import type { Ids } from './stored-ids.js';
import type { Stream, Subject } from './stream.js';

/** Message `n` has the offsets up to `n * SLOTS`, so they're the same in every process. */
export const SLOTS = 10_000;

/** Stands for the tag of a message that's missing, or isn't ours. */
export const NO_TAG = '0';

const NEWLINE = 10;
const RETURN = 13;
const TIME_DIGITS = 12;
/** As a string, it would cost two calls into Node for each Event. */
const LINE_END: FramePart = {
  length: 1,
  weight: 1,
  toString: () => '\n',
  toDetached: () => '\n',
  copyTo(target, offset) {
    target[offset] = NEWLINE;
    return 1;
  },
};

export interface Label {
  readonly type: Subject;
  /** A time and random digits. A power failure can reuse a sequence number, but not a tag. */
  readonly tag: string;
  /** Whether the content is a list of parts. */
  readonly hasParts?: boolean;
}

export interface Batch {
  readonly sender: string;
  /** The sessions that it adds to, and so claims. */
  readonly sessions: readonly string[];
  readonly admissions: readonly Admission[];
  readonly events: readonly WireEvent[];
}

/** Batches, along with their writer's verdicts on them. */
export interface Commit {
  /** The last message that the writer had applied when it reached its verdicts. */
  readonly basis: number;
  /** The first message that retention had left, as far as the writer knew. */
  readonly first: number;
  readonly batches: readonly Batch[];
  readonly missed?: Loss | undefined;
}

/** An Event of a commit. */
export interface Row {
  readonly wire: WireEvent;
  readonly sender: string;
  readonly admission: Admission;
  readonly offset: number;
}

export function createTag(): string {
  return Date.now().toString(16).padStart(TIME_DIGITS, '0') + randomBytes(12).toString('hex');
}

/** Returns when a tag was created, in Unix milliseconds. */
export function timeOfTag(tag: string): number {
  return Number.parseInt(tag.slice(0, TIME_DIGITS), 16);
}

/** Returns the sequence number of the message that counts. */
export async function publish(
  stream: Stream,
  label: Label,
  texts: readonly FramePart[],
): Promise<number> {
  const { capacity } = stream.connection;
  const whole = joinParts([`${JSON.stringify(label)}\n`, ...texts]);
  const content = afterLabel(whole);
  if (content.length <= capacity) return await stream.publish(label.type, whole);
  const send = (own: Label, bytes: Buffer): Promise<number> =>
    stream.publish(own.type, Buffer.concat([Buffer.from(`${JSON.stringify(own)}\n`), bytes]));
  const parts: number[] = [];
  for (let at = 0; at < content.length; at += capacity) {
    parts.push(await send({ type: 'part', tag: label.tag }, content.subarray(at, at + capacity)));
  }
  return await send({ ...label, hasParts: true }, Buffer.from(JSON.stringify(parts)));
}

/** Returns undefined if the message isn't one of ours. */
export function readLabel(data: Buffer): Label | undefined {
  const label = tryParseJson(data.toString('utf8', 0, data.indexOf(NEWLINE)));
  return isObject(label) && typeof label.tag === 'string' ? (label as unknown as Label) : undefined;
}

/** Returns the content in its parts, or undefined if one is gone. */
export async function readContent(
  stream: Stream,
  label: Label,
  data: Buffer,
): Promise<Buffer[] | undefined> {
  if (label.hasParts !== true) return [afterLabel(data)];
  const parts: Buffer[] = [];
  for (const seq of JSON.parse(afterLabel(data).toString()) as number[]) {
    const part = await stream.get(seq);
    if (part === undefined || readLabel(part)?.tag !== label.tag) return undefined;
    parts.push(afterLabel(part));
  }
  return parts;
}

export function joinContent(parts: readonly Buffer[]): Buffer {
  return (parts.length === 1 ? parts[0] : undefined) ?? Buffer.concat(parts);
}

function afterLabel(data: Buffer): Buffer {
  return data.subarray(data.indexOf(NEWLINE) + 1);
}

/** The first line is the commit without its Events, which follow unchanged, one to a line. */
export function encodeCommit(commit: Commit): FramePart[] {
  const batches = commit.batches.map((batch) => ({ ...batch, events: undefined }));
  const texts: FramePart[] = [`${JSON.stringify({ ...commit, batches })}\n`];
  for (const { events } of commit.batches) {
    for (const wire of events) texts.push(textOf(wire), LINE_END);
  }
  return texts;
}

/** The Events stay in `content`, so `detach` one that's kept without the others. */
export function decodeCommit(content: Buffer): Commit {
  const bytes = new EventBytes(content);
  let end = content.indexOf(NEWLINE);
  const commit = JSON.parse(content.toString('utf8', 0, end)) as Commit;
  const nextEvent = (): WireEvent => {
    const start = end + 1;
    end = content.indexOf(NEWLINE, start);
    // `prove` would drop a final carriage return.
    const proven = content[end - 1] === RETURN ? undefined : bytes.prove(start, end);
    return proven ?? storedEvent(content.toString('utf8', start, end));
  };
  const batches = commit.batches.map((batch) => ({
    ...batch,
    events: batch.admissions.map(nextEvent),
  }));
  return { ...commit, batches };
}

/** Returns the ids of the Events that have an admission, by source. */
export function findIds({ batches }: Commit, admission: Admission): Ids {
  const bySource = new Map<string, string[]>();
  for (const { admissions, events } of batches) {
    events.forEach((wire, index) => {
      // Whatever its admission, a damaged line has to void the commit before anyone applies it.
      const { source, id, type, session } = attributesOf(wire);
      const hasNames =
        typeof source === 'string' && typeof id === 'string' && typeof type === 'string';
      if (!hasNames || (admissions[index] === 'admitted' && typeof session !== 'string')) {
        throw new TypeError('a line of the commit is not an Event');
      }
      if (admissions[index] !== admission) return;
      const ids = bySource.get(source);
      if (ids === undefined) bySource.set(source, [id]);
      else ids.push(id);
    });
  }
  return bySource;
}

export function toRows(seq: number, { batches }: Commit): Row[] {
  let offset = seq * SLOTS - batches.reduce((sum, { events }) => sum + events.length, 0);
  // `flatMap` takes several times as long.
  const rows: Row[] = [];
  for (const { sender, admissions, events } of batches) {
    events.forEach((wire, index) => {
      offset += 1;
      rows.push({ wire, sender, admission: admissions[index] ?? 'admitted', offset });
    });
  }
  return rows;
}
