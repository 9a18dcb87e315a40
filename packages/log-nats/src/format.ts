// A message is one line of JSON, its `Label`, followed by content. Content that's too large is
// published first, in parts, and the message that counts then lists their sequence numbers.
import { randomBytes } from 'node:crypto';

import type { WireEvent } from '@aepkit/envelope';
import type { Admission, Loss } from '@aepkit/hub';
import { storedEvent } from '@aepkit/hub/internal';
import { isObject, tryParseJson } from '@aepkit/utils';

import type { Stream, Subject } from './stream.js';

/** Message `n` has the offsets up to `n * SLOTS`, so they're the same in every process. */
export const SLOTS = 10_000;

/** Stands for the tag of a message that's missing, or isn't ours. */
export const NO_TAG = '0';

const NEWLINE = 10;
const TIME_DIGITS = 12;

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
export async function publish(stream: Stream, label: Label, content: Buffer): Promise<number> {
  const send = (own: Label, bytes: Buffer): Promise<number> =>
    stream.publish(own.type, Buffer.concat([Buffer.from(`${JSON.stringify(own)}\n`), bytes]));
  const { capacity } = stream.connection;
  if (content.length <= capacity) return await send(label, content);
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

/** Returns undefined if a part is gone. */
export async function readContent(
  stream: Stream,
  label: Label,
  data: Buffer,
): Promise<Buffer | undefined> {
  if (label.hasParts !== true) return afterLabel(data);
  const parts: Buffer[] = [];
  for (const seq of JSON.parse(afterLabel(data).toString()) as number[]) {
    const part = await stream.get(seq);
    if (part === undefined || readLabel(part)?.tag !== label.tag) return undefined;
    parts.push(afterLabel(part));
  }
  return Buffer.concat(parts);
}

function afterLabel(data: Buffer): Buffer {
  return data.subarray(data.indexOf(NEWLINE) + 1);
}

/** The first line is the commit without its Events, which follow unchanged, one to a line. */
export function encodeCommit(commit: Commit): Buffer {
  const batches = commit.batches.map((batch) => ({ ...batch, events: undefined }));
  const texts = commit.batches.flatMap(({ events }) => events.map(({ json }) => json));
  return Buffer.from([JSON.stringify({ ...commit, batches }), ...texts, ''].join('\n'));
}

export function decodeCommit(content: Buffer): Commit {
  let start = 0;
  // Each line is decoded separately, so that one Event doesn't keep the others in memory.
  const nextLine = (): string => {
    const end = content.indexOf(NEWLINE, start);
    const line = content.toString('utf8', start, end);
    start = end + 1;
    return line;
  };
  const commit = JSON.parse(nextLine()) as Commit;
  const batches = commit.batches.map((batch) => ({
    ...batch,
    events: batch.admissions.map(() => storedEvent(nextLine())),
  }));
  return { ...commit, batches };
}

export function toRows(seq: number, { batches }: Commit): Row[] {
  let offset = seq * SLOTS - batches.reduce((sum, { events }) => sum + events.length, 0);
  return batches.flatMap(({ sender, admissions, events }) =>
    events.map((wire, index) => {
      offset += 1;
      return { wire, sender, admission: admissions[index] ?? 'admitted', offset };
    }),
  );
}
