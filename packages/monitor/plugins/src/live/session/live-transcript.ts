import type {
  Gauges,
  SessionMove,
  TranscriptFormat,
  TranscriptStep,
  TranscriptTurn,
} from '@aepkit/adapters/kit';
import {
  findSubagentTranscripts,
  followedTranscript,
  transcriptAt,
} from '@aepkit/agents/transcripts';
import { completeSteps } from '@aepkit/agents/unreported-usage';
import { BoundedMap } from '@aepkit/utils';

import { Cursor } from './cursor.js';

/** Throttles the search for subagents during a turn, which can scan all of an agent's files. */
const SEARCH_INTERVAL_MS = 5000;
const MAX_SUBAGENTS = 200;

export interface NewSteps {
  readonly steps: readonly TranscriptStep[];
  /** The steps that stand in for hook calls that the agent may have skipped. */
  readonly missedCalls: readonly TranscriptStep[];
}

/** Tails a running session's transcript, and those of its subagents. */
export class LiveTranscript {
  readonly #agent: string;
  readonly #format: TranscriptFormat;
  readonly #readUntil: number;
  readonly #subagents = new BoundedMap<Cursor>(MAX_SUBAGENTS);
  #main: Cursor | undefined;
  /** The previous main file, to return to after a detour. */
  #previous: Cursor | undefined;
  /** The path that the hook had reported when `#main` was opened. */
  #reportedPath: string | undefined;
  #account: string | undefined;
  #searchedAt = 0;
  /** Whether the main file has grown since the subagents were read. */
  #hasGrown = false;
  /** Whether the reader may be holding back steps that we haven't peeked at yet. */
  #mayHoldSteps = false;
  #takenGauges: Gauges | undefined;
  #takenMove: SessionMove | undefined;

  /**
   * @param readUntil how far the previous monitor had read, in milliseconds since 1970. An older
   * file isn't read until the agent resumes work
   */
  constructor(agent: string, format: TranscriptFormat, readUntil: number) {
    this.#readUntil = readUntil;
    this.#agent = agent;
    this.#format = format;
  }

  /** Whether the file was found. */
  get isOpen(): boolean {
    return this.#main !== undefined;
  }

  /** Whether the file was found, and the adapter recognizes most of its lines. */
  get isRecognized(): boolean {
    return this.#main?.isRecognized === true;
  }

  /** Whether the file shows which turn picks up a queued prompt. */
  get showsQueue(): boolean {
    return this.#format.showsQueue === true;
  }

  /** The settings folder of the account that the file belongs to. */
  get account(): string | undefined {
    return this.#account;
  }

  /** The prompt that an interrupt puts back into the agent's input. */
  get unansweredPrompt(): string | undefined {
    return this.#main?.reader.unansweredPrompt;
  }

  /** The latest turn, if the agent marks turns. */
  get turn(): TranscriptTurn | undefined {
    const turn = this.#main?.reader.turn;
    if (turn?.subagents === undefined || turn.subagents.length === 0) return turn;
    // If a person interrupts a subagent, only its own file says so.
    const ends = [...this.#subagents.values()]
      .flatMap(({ reader }) => reader.subagentTurn ?? [])
      .filter(({ isOpen }) => !isOpen);
    return {
      ...turn,
      since: turn.isOpen ? turn.since : Math.max(turn.since, ...ends.map(({ since }) => since)),
      subagents: turn.subagents.filter((id) => !ends.some((each) => each.id === id)),
    };
  }

  /** Returns the latest limits and context, if they are new since the last call. */
  takeGauges(): Gauges | undefined {
    const gauges = this.#main?.reader.gauges;
    const isNew = gauges !== this.#takenGauges;
    this.#takenGauges = gauges;
    return isNew ? gauges : undefined;
  }

  /** Returns where the conversation continues, if that's new since the last call. */
  takeMove(): SessionMove | undefined {
    const move = this.#main?.reader.move;
    const isNew = move !== this.#takenMove;
    this.#takenMove = move;
    return isNew ? move : undefined;
  }

  /**
   * Looks for the file, unless it's already open. An agent may not create it until after its first
   * hook calls, and may move it later.
   * @param path the unvalidated path from a hook call
   */
  async open(session: string, path: string | undefined): Promise<void> {
    if (this.isOpen && path === this.#reportedPath) return;
    const namedFile = path === undefined ? undefined : await transcriptAt(this.#agent, path);
    const file = namedFile ?? (await followedTranscript(this.#agent, session));
    if (file === undefined) return;
    if (this.#main?.reader.isDetour !== true) this.#previous = this.#main;
    this.#main = new Cursor(this.#format, file.path);
    this.#account = file.account;
    this.#reportedPath = path;
  }

  /** Returns the file where the session continues after a rewind, if one was written `since`. */
  async findRewound(session: string, since: number): Promise<string | undefined> {
    const location = this.#format.rewoundFiles?.(session);
    const path = this.#main?.path;
    if (location === undefined || path === undefined) return undefined;
    const files = await findSubagentTranscripts({ agent: this.#agent, path }, location);
    return files.find((file) => file.path !== path && file.modifiedAt >= since)?.path;
  }

  /** Yields the steps from all new lines. Rejects with file system errors. */
  async *readNewSteps(isWorking: boolean, isDialogOpen: () => boolean): AsyncGenerator<NewSteps> {
    const main = this.#main;
    if (main === undefined) return;
    const file = main.findChange();
    if (file !== undefined && (isWorking || file.mtimeMs >= this.#readUntil)) {
      const source = { agent: this.#agent, path: main.path };
      for await (const batch of main.readSteps(file)) {
        const steps = await completeSteps(source, main.reader, batch);
        yield { steps, missedCalls: steps.filter((step) => this.#isMissedCall(step)) };
      }
      this.#hasGrown = true;
      this.#mayHoldSteps = true;
    }
    yield* this.#peek(main, isDialogOpen);
    if (main.reader.isDetour === true && !isWorking) this.#main = this.#previous ?? main;
    yield* this.#followSubagents(main, isWorking);
  }

  async *#followSubagents(main: Cursor, isWorking: boolean): AsyncGenerator<NewSteps> {
    // The main file doesn't grow while only subagents are working.
    const activeIds = main.reader.turn?.subagents ?? [];
    const cursors = activeIds.length === 0 ? [] : [...this.#subagents.values()];
    for (const cursor of cursors) yield* this.#readSubagent(cursor);
    const isUnread = (id: string) => cursors.every(({ reader }) => reader.subagentTurn?.id !== id);
    if (!this.#hasGrown && !(isWorking && activeIds.some(isUnread))) return;
    if (isWorking && performance.now() - this.#searchedAt < SEARCH_INTERVAL_MS) return;
    this.#hasGrown = false;
    this.#searchedAt = performance.now();
    yield* this.#discoverSubagents(main);
  }

  /** Holds off while a dialog is open, because a hook may still report the outcome in detail. */
  *#peek({ reader }: Cursor, isDialogOpen: () => boolean): Generator<NewSteps> {
    const missedCalls = this.#mayHoldSteps ? (reader.peek?.() ?? []) : [];
    this.#mayHoldSteps = missedCalls.length > 0 && isDialogOpen();
    if (missedCalls.length > 0 && !this.#mayHoldSteps) yield { steps: [], missedCalls };
  }

  /** Only a subagent's tool calls count as missed, since its turn isn't the session's. */
  async *#readSubagent(cursor: Cursor): AsyncGenerator<NewSteps> {
    const file = cursor.findChange();
    if (file === undefined) return;
    const isAboutCall = (step: TranscriptStep): boolean => step.events?.[0]?.tool !== undefined;
    for await (const steps of cursor.readSteps(file)) {
      const missedCalls = steps.filter((step) => this.#isMissedCall(step) && isAboutCall(step));
      yield { steps, missedCalls };
    }
  }

  #isMissedCall({ payload }: TranscriptStep): boolean {
    return this.#format.missedHooks?.some((hook) => hook === payload.hook_event_name) === true;
  }

  async *#discoverSubagents(main: Cursor): AsyncGenerator<NewSteps> {
    // Subagents can have subagents. The loop also visits the cursors that it adds to the map.
    const cursors = new Map([[main.path, main]]);
    for (const cursor of cursors.values()) {
      if (cursor !== main) yield* this.#readSubagent(cursor);

      const location = cursor.reader.subagents?.();
      if (location === undefined) continue;
      const parent = { agent: this.#agent, path: cursor.path };
      for (const { path } of await findSubagentTranscripts(parent, location)) {
        if (!cursors.has(path)) cursors.set(path, this.#subagentCursor(path));
      }
    }
  }

  #subagentCursor(path: string): Cursor {
    const cursor = this.#subagents.get(path) ?? new Cursor(this.#format, path);
    this.#subagents.set(path, cursor);
    return cursor;
  }
}
