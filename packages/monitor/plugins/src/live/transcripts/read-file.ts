// A transcript is the file where an agent saves a session. Its lines are converted to steps, which
// are the equivalent hook calls, and an adapter then turns those into Events.
import { lstat } from 'node:fs/promises';

import {
  AdapterError,
  type Ceilings,
  type HookAdapter,
  type HookRecord,
  isTurnDetail,
  nameEvent,
  type TranscriptReader,
  type TranscriptStep,
  withRules,
} from '@aepkit/adapters/kit';
import { loadAgent } from '@aepkit/agents';
import { readSessionName } from '@aepkit/agents/observe';
import {
  findSubagentTranscripts,
  readCwd,
  type Transcript,
  TRANSCRIPT_FORMATS,
  transcriptLines,
} from '@aepkit/agents/transcripts';
import { completeSteps } from '@aepkit/agents/unreported-usage';
import { EnvelopeError } from '@aepkit/envelope';
import type { LeftOutReason } from '@aepkit/model/api';
import { type Redactor, SessionSecrets } from '@aepkit/redaction';
import { ownString, tryParseJson } from '@aepkit/utils';

import { toLocalKey, toStepIdempotencyKey } from '../ingest/step-ids.js';
import { isInProject } from '../projects/in-project.js';
import {
  advanceCheckpoint,
  type Checkpoint,
  createCheckpoint,
  matchesCheckpoint,
} from './checkpoint.js';

/**
 * Batches are small because hook calls are blocked while one is deduplicated and committed. Halving
 * them again would barely shorten that wait, and cost 6% more CPU time.
 */
const MAX_BATCH_STEPS = 100;
const MAX_BATCH_CHARS = 250_000;
/** Keeps the progress moving through parts of a file that produce no steps. */
const MAX_BATCH_BYTES = 4 * 1024 ** 2;

/** How many levels of nested subagents are searched for secrets. */
const MAX_SUBAGENT_DEPTH = 4;

export interface FileRequest {
  readonly file: Transcript;
  /** Whether the agent had stopped writing the file when it was found. */
  readonly isQuiet: boolean;
  readonly levels: Ceilings;
  /** If set, only sessions in this project are read. From `folderNames`. */
  readonly project?: readonly string[] | undefined;
  /**
   * The lines that are already stored. If the file still begins with them, their calls, messages
   * and tokens are skipped, which saves nearly all of the work.
   */
  readonly stored?: Checkpoint | undefined;
}

export interface Batch {
  /** Events as JSON. Their positions and source are placeholders. */
  readonly events: readonly string[];
  /** The file offset after this batch. */
  readonly offset: number;
  /** Only in the last batch. */
  readonly end?: FileEnd;
}

export interface FileEnd {
  /** How much was left out, by reason. */
  readonly leftOut: Readonly<Partial<Record<LeftOutReason, number>>>;
  /** The number of unrecognized lines, and the agent version that wrote the last one. */
  readonly unknownLines: number;
  readonly unknownVersion: string | undefined;
  /** The lines that were read. */
  readonly checkpoint: Checkpoint;
}

/** Streams a transcript in batches. Rejects with file system errors. */
export async function* readBatches(
  request: FileRequest,
  redactor: Redactor,
): AsyncGenerator<Batch, void> {
  const { file, levels, stored } = request;
  const hasStoredLines = stored !== undefined && (await matchesCheckpoint(file, levels, stored));
  const conversion = await createConversion(
    { ...request, stored: hasStoredLines ? stored : undefined },
    { redactor, secrets: new SessionSecrets(), searched: new Set([file.path]), depth: 0 },
  );

  try {
    yield* convertLines(request, conversion);
  } catch (error) {
    // A truncated compressed file only fails at its end, so keep what was read.
    yield { events: conversion.take(), offset: file.bytes };
    throw error;
  }
}

/** What a file shares with the transcripts of its subagents. */
interface Redaction {
  readonly redactor: Redactor;
  readonly secrets: SessionSecrets;
  readonly searched: Set<string>;
  /** Above 0, this is a subagent's file, which is only read for its secrets. */
  readonly depth: number;
}

async function createConversion(request: FileRequest, redaction: Redaction): Promise<Conversion> {
  const { file, levels } = request;
  const { redactor, secrets } = redaction;
  const format = await TRANSCRIPT_FORMATS.get(file.agent)?.();
  if (format === undefined) throw new RangeError(`${file.agent} has no transcripts`);
  // An adapter links Events to the open turn and calls, so each file gets its own to keep files
  // from affecting each other. In a transcript, a call belongs to the turn that it names, even if
  // another one is open.
  const { adapter } = await loadAgent(file.agent);
  return new Conversion(
    request,
    withRules(format.createReader(file.path, await readCwd(file)), adapter),
    adapter.create({ host: 'localhost', ...levels, redactor, secrets, namedRuns: true }),
    redaction,
  );
}

async function* convertLines(
  { file, isQuiet }: FileRequest,
  conversion: Conversion,
): AsyncGenerator<Batch, void> {
  let sentOffset = 0;
  const takeBatch = (offset: number): Batch => {
    sentOffset = offset;
    return { events: conversion.take(), offset };
  };

  let isCut = false;
  for await (const { lines, end, reached: offset = end, unfinished } of transcriptLines(file)) {
    // Readers can repair a truncated line, but the rest of it may still be written.
    isCut = unfinished !== undefined && !isCompleteLine(unfinished);
    for (const line of unfinished === undefined || isCut ? lines : [unfinished]) {
      await conversion.addLine(line);
      if (conversion.isFull) yield takeBatch(offset);
    }
    if (conversion.isOtherProject) break;
    if (offset - sentOffset >= MAX_BATCH_BYTES) yield takeBatch(offset);
  }

  // If the agent is still writing, the last line and the last turn may be incomplete.
  if (isQuiet && !(await hasGrown(file))) await conversion.finish({ isCut });
  await conversion.addNames();
  yield { ...takeBatch(file.bytes), end: conversion.summarize() };
}

function isJson(text: string): boolean {
  return tryParseJson(text) !== undefined;
}

/** A pretty-printed JSON document ends with a lone brace. */
function isCompleteLine(lastLine: string): boolean {
  return lastLine === '}' || isJson(lastLine);
}

/** The steps of one line, and the version of the agent that wrote it. */
interface ReadLine {
  readonly steps: readonly TranscriptStep[];
  readonly version: string | undefined;
  readonly isStored: boolean;
}

/**
 * Converts one file's lines to Events. Lines that are already stored still pass through the reader
 * and the adapter, whose state determines the ids and links of later lines.
 */
class Conversion {
  /** Set once a session turns out to be outside the wanted project. The rest is then ignored. */
  isOtherProject = false;
  readonly #request: FileRequest;
  readonly #reader: TranscriptReader;
  readonly #adapter: HookAdapter;
  readonly #lines: ReadLine[] = [];
  readonly #leftOut: Partial<Record<LeftOutReason, number>> = {};
  readonly #redaction: Redaction;
  /** The steps that start sessions. A subagent's file has none. */
  readonly #starts: TranscriptStep[] = [];
  /** The result of `TranscriptReader.subagents` that was searched last, as JSON. */
  #subagents: string | undefined;
  #checkpoint: Checkpoint;
  #lineCount = 0;
  #stepCount = 0;
  #charCount = 0;
  #hasSteps = false;
  #unknownLines = 0;
  #unknownVersion: string | undefined;

  constructor(
    request: FileRequest,
    reader: TranscriptReader,
    adapter: HookAdapter,
    redaction: Redaction,
  ) {
    this.#redaction = redaction;
    this.#request = request;
    this.#reader = reader;
    this.#adapter = adapter;
    this.#checkpoint = request.stored ?? createCheckpoint(request.levels);
  }

  get isFull(): boolean {
    return this.#stepCount >= MAX_BATCH_STEPS || this.#charCount >= MAX_BATCH_CHARS;
  }

  /**
   * Returns the Events for the lines added since the last call. Running each stage over the whole
   * batch keeps its code in the CPU cache, which saves about 20%.
   */
  take(): string[] {
    this.#stepCount = 0;
    this.#charCount = 0;
    const lines = this.#lines.splice(0).map((line) => ({ line, records: this.#toRecords(line) }));
    // Reading a step is enough to learn its secrets.
    if (this.#redaction.depth > 0) return [];
    return lines.flatMap(({ line, records }) =>
      records.flatMap((record) => this.#toEvents(record, line)),
    );
  }

  async addLine(line: string): Promise<void> {
    this.#lineCount += 1;
    const isStored = this.#lineCount <= this.#checkpoint.lines;
    if (!isStored) this.#checkpoint = advanceCheckpoint(this.#checkpoint, line);

    // `readTranscript` replaces an overlong line with an empty string.
    if (line === '') {
      this.#leaveOut('long-line');
      return;
    }
    this.#charCount += line.length;
    const { unknownValues } = this.#reader;
    const steps = this.#reader.read(line);
    if (this.#reader.unknownValues !== unknownValues) this.#countUnknown(this.#reader.version);
    if (steps !== undefined) await this.#addSteps(steps, { isStored });
    else if (isJson(line)) this.#countUnknown(this.#reader.version);
    else this.#leaveOut('damaged');
  }

  /** Adds session names from outside the file. Call this last, once all secrets are known. */
  async addNames(): Promise<void> {
    for (const start of this.isOtherProject ? [] : this.#starts) {
      const steps = await findName(this.#request.file, start);
      this.#lines.push({ steps, version: this.#reader.version, isStored: false });
    }
  }

  /** Flushes the steps that the reader was holding back. */
  async finish({ isCut }: { readonly isCut: boolean }): Promise<void> {
    if (isCut) this.#leftOut.cut = 1;
    await this.#addSteps(this.#reader.end());
    const { copies = 0 } = this.#reader;
    if (copies > 0) this.#leftOut.copies = copies;
    else if (!this.#hasSteps && this.#request.file.bytes > 0) this.#leftOut.empty = 1;
  }

  summarize(): FileEnd {
    const checkpoint = this.#checkpoint;
    if (this.isOtherProject) {
      return { leftOut: {}, unknownLines: 0, unknownVersion: undefined, checkpoint };
    }
    return {
      leftOut: this.#leftOut,
      unknownLines: this.#unknownLines,
      unknownVersion: this.#unknownVersion,
      checkpoint,
    };
  }

  async #addSteps(steps: readonly TranscriptStep[], { isStored = false } = {}): Promise<void> {
    const { file, project } = this.#request;
    const start = steps.find(({ payload }) => payload.hook_event_name === 'SessionStart');
    this.#hasSteps ||= steps.length > 0;
    if (start !== undefined && project !== undefined) {
      const folder = ownString(start.payload, 'cwd') ?? '';
      this.isOtherProject ||= !(await isInProject(folder, project));
    }
    if (this.isOtherProject) return;

    if (start !== undefined) this.#starts.push(start);
    if (steps.length === 0) return;
    await this.#learnFromSubagents();
    const completed = await completeSteps(file, this.#reader, steps);
    this.#lines.push({ steps: completed, version: this.#reader.version, isStored });
    this.#stepCount += completed.length;
  }

  /** A message can repeat a secret that's only recognizable as one in a subagent's transcript. */
  async #learnFromSubagents(): Promise<void> {
    const { file, levels } = this.#request;
    const { searched, depth } = this.#redaction;
    const location = this.#reader.subagents?.();
    if (location === undefined || JSON.stringify(location) === this.#subagents) return;
    this.#subagents = JSON.stringify(location);
    const isRedacted = [levels.ceiling, ...Object.values(levels.ceilings)].includes('redacted');
    if (!isRedacted || depth === MAX_SUBAGENT_DEPTH) return;

    for (const subagent of await findSubagentTranscripts(file, location)) {
      if (searched.has(subagent.path)) continue;
      searched.add(subagent.path);
      const request = { file: subagent, isQuiet: true, levels };
      // An unreadable file is reported when the import gets to it.
      await createConversion(request, { ...this.#redaction, depth: depth + 1 })
        .then((conversion) => Array.fromAsync(convertLines(request, conversion)))
        .catch(() => undefined);
    }
  }

  #toRecords({ steps, version, isStored }: ReadLine): HookRecord[] {
    const omitsDetails = isStored || this.#redaction.depth > 0;
    const records: HookRecord[] = [];
    try {
      for (const { id, isLocal, time, payload, events } of steps) {
        const key = toStepIdempotencyKey(this.#adapter.agent, id);
        const idempotencyKey = isLocal ? toLocalKey(key, ownString(payload, 'session_id')) : key;
        records.push(this.#adapter.read(payload, { idempotencyKey, time, events, omitsDetails }));
      }
    } catch (error) {
      if (!isRejection(error)) throw error;
      this.#countUnknown(version);
    }
    return records;
  }

  /** Stored lines still produce their sessions and turns, which `StoredSession` has to match. */
  #toEvents(record: HookRecord, { version, isStored }: ReadLine): string[] {
    try {
      const events = this.#adapter.place(record);
      return events
        .filter(({ event }) => !isStored || !isTurnDetail(event.type))
        .map(({ json }) => json);
    } catch (error) {
      if (!isRejection(error)) throw error;
      this.#countUnknown(version);
      return [];
    }
  }

  #leaveOut(reason: LeftOutReason): void {
    this.#leftOut[reason] = (this.#leftOut[reason] ?? 0) + 1;
  }

  #countUnknown(version: string | undefined): void {
    this.#unknownLines += 1;
    this.#unknownVersion = version;
  }
}

/** Returns whether an error was caused by an invalid step. */
function isRejection(error: unknown): boolean {
  return error instanceof AdapterError || error instanceof EnvelopeError;
}

/** Returns a step that names the session, for agents that keep names outside their transcripts. */
async function findName(
  { agent, account }: Transcript,
  start: TranscriptStep,
): Promise<TranscriptStep[]> {
  const session = ownString(start.payload, 'session_id');
  const name = session === undefined ? undefined : await readSessionName(agent, session, account);
  if (name === undefined) return [];
  return [{ ...start, id: `name ${session} ${name}`, events: [nameEvent(agent, name)] }];
}

/** A long import may reach a file minutes after listing it. */
async function hasGrown({ path, session, bytes }: Transcript): Promise<boolean> {
  // The size of a database says nothing about one of its sessions.
  return session === undefined && (await lstat(path)).size !== bytes;
}
