import type { Gauges, TranscriptFormat, TranscriptStep, TranscriptTurn } from '@aepkit/adapter-kit';
import {
  findSubagentTranscripts,
  followedTranscript,
  transcriptAt,
} from '@aepkit/agents/transcripts';
import { completeSteps } from '@aepkit/agents/unreported-usage';
import { BoundedMap } from '@aepkit/utils';

import { Cursor } from './cursor.js';

/**
 * Time between two searches for the transcripts of subagents during a turn, in milliseconds. A
 * search can visit all transcripts of the agent.
 */
const SUBAGENTS_MS = 5000;
/** Maximum number of subagents whose transcripts keep their cursor. */
const MAX_SUBAGENTS = 200;

/** Steps of new lines. */
export interface NewSteps {
  readonly steps: readonly TranscriptStep[];
  /** Those that stand for hook calls which the agent may not have made. */
  readonly missedCalls: readonly TranscriptStep[];
}

/** The transcripts of a live session and of its subagents. */
export class LiveTranscript {
  readonly #agent: string;
  readonly #format: TranscriptFormat;
  readonly #readUntil: number;
  readonly #subagents = new BoundedMap<Cursor>(MAX_SUBAGENTS);
  #main: Cursor | undefined;
  /** The main file before the present one, to return to after a detour. */
  #previous: Cursor | undefined;
  /** The path from which `#main` was found. */
  #namedPath: string | undefined;
  #account: string | undefined;
  #searchedAt = 0;
  /** Whether the main file has grown since the subagents were read. */
  #hasGrown = false;
  /** Whether the main file has grown since the steps that its reader holds back were taken. */
  #mayHoldSteps = false;
  #takenGauges: Gauges | undefined;

  /**
   * @param readUntil time up to which an earlier collector has read, in milliseconds since 1970. An
   *   older file is read only when the agent works again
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

  /** Whether the file was found, and most of its lines have a form that the adapter knows. */
  get isUnderstood(): boolean {
    return this.#main?.isUnderstood === true;
  }

  /** Whether the file says which turn takes a queued prompt. */
  get showsQueue(): boolean {
    return this.#format.showsQueue === true;
  }

  /** Settings folder of the account that has the file, once that was found. */
  get account(): string | undefined {
    return this.#account;
  }

  /** The latest turn, if the agent marks turns. */
  get turn(): TranscriptTurn | undefined {
    const turn = this.#main?.reader.turn;
    if (turn?.subagents === undefined || turn.subagents.length === 0) return turn;
    // If a person interrupts a subagent, only its own file says so.
    const ended = [...this.#subagents.values()]
      .flatMap(({ reader }) => reader.subagentTurn ?? [])
      .filter(({ isOpen }) => !isOpen);
    return {
      ...turn,
      since: turn.isOpen ? turn.since : Math.max(turn.since, ...ended.map(({ since }) => since)),
      subagents: turn.subagents.filter((id) => !ended.some((each) => each.id === id)),
    };
  }

  /** Returns the latest limits and context, if they are new since the last call. */
  takeGauges(): Gauges | undefined {
    const gauges = this.#main?.reader.gauges;
    const isNew = gauges !== this.#takenGauges;
    this.#takenGauges = gauges;
    return isNew ? gauges : undefined;
  }

  /**
   * Looks for the file, unless it is open. An agent may create it only after its first hook calls,
   * and can move it.
   *
   * @param path transcript that a hook call has named. It is not checked yet
   */
  async open(session: string, path: string | undefined): Promise<void> {
    if (this.isOpen && path === this.#namedPath) return;
    const named = path === undefined ? undefined : await transcriptAt(this.#agent, path);
    const file = named ?? (await followedTranscript(this.#agent, session));
    if (file === undefined) return;
    if (this.#main?.reader.isDetour !== true) this.#previous = this.#main;
    this.#main = new Cursor(this.#format, file.path);
    this.#account = file.account;
    this.#namedPath = path;
  }

  /** Returns the file in which the agent has continued the session after a rewind, since a time. */
  async findRewound(session: string, since: number): Promise<string | undefined> {
    const place = this.#format.rewoundFiles?.(session);
    const path = this.#main?.path;
    if (place === undefined || path === undefined) return undefined;
    const files = await findSubagentTranscripts({ agent: this.#agent, path }, place);
    return files.find((file) => file.path !== path && file.modifiedAt >= since)?.path;
  }

  /** Yields the steps of all new lines. Rejects with the error of the file system. */
  async *readOn(isWorking: boolean, showsDialog: () => boolean): AsyncGenerator<NewSteps> {
    const main = this.#main;
    if (main === undefined) return;
    const file = main.findChange();
    if (file !== undefined && (isWorking || file.mtimeMs >= this.#readUntil)) {
      const place = { agent: this.#agent, path: main.path };
      for await (const read of main.readSteps(file)) {
        const steps = await completeSteps(place, main.reader, read);
        yield { steps, missedCalls: steps.filter((step) => this.#isMissedCall(step)) };
      }
      this.#hasGrown = true;
      this.#mayHoldSteps = true;
    }
    yield* this.#peek(main, showsDialog);
    if (main.reader.isDetour === true && !isWorking) this.#main = this.#previous ?? main;
    yield* this.#followSubagents(main, isWorking);
  }

  async *#followSubagents(main: Cursor, isWorking: boolean): AsyncGenerator<NewSteps> {
    // The main file stands still while only subagents work.
    const working = main.reader.turn?.subagents ?? [];
    const known = working.length === 0 ? [] : [...this.#subagents.values()];
    for (const cursor of known) yield* this.#readSubagent(cursor);
    const isUnread = (id: string) => known.every(({ reader }) => reader.subagentTurn?.id !== id);
    if (!this.#hasGrown && !(isWorking && working.some(isUnread))) return;
    if (isWorking && performance.now() - this.#searchedAt < SUBAGENTS_MS) return;
    this.#hasGrown = false;
    this.#searchedAt = performance.now();
    yield* this.#readSubagents(main);
  }

  /** While the agent still acts on the choice in a dialog, a hook may say more than the lines. */
  *#peek({ reader }: Cursor, showsDialog: () => boolean): Generator<NewSteps> {
    const missedCalls = this.#mayHoldSteps ? (reader.peek?.() ?? []) : [];
    this.#mayHoldSteps = missedCalls.length > 0 && showsDialog();
    if (missedCalls.length > 0 && !this.#mayHoldSteps) yield { steps: [], missedCalls };
  }

  /** The end of a subagent's turn is not that of the session, so only its calls count. */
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

  async *#readSubagents(main: Cursor): AsyncGenerator<NewSteps> {
    // Subagents can have subagents. The loop also visits the cursors that it adds to the map.
    const cursors = new Map([[main.path, main]]);
    for (const cursor of cursors.values()) {
      if (cursor !== main) yield* this.#readSubagent(cursor);

      const place = cursor.reader.subagents?.();
      if (place === undefined) continue;
      const parent = { agent: this.#agent, path: cursor.path };
      for (const { path } of await findSubagentTranscripts(parent, place)) {
        if (!cursors.has(path)) cursors.set(path, this.#findSubagent(path));
      }
    }
  }

  #findSubagent(path: string): Cursor {
    const cursor = this.#subagents.get(path) ?? new Cursor(this.#format, path);
    this.#subagents.set(path, cursor);
    return cursor;
  }
}
