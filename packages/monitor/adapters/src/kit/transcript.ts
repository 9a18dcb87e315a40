import type { JsonObject } from '@aepkit/envelope';
import { vendorEvent } from '@aepkit/model/activity/vendor-events';
import { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/internal';
import { defined } from '@aepkit/utils';

import type { Gauges } from './gauges.js';
import type { HookEvent } from './hook-event.js';
import type { TranscriptTurn } from './observation.js';
import type { ResponseTokens } from './tokens.js';

/** The queries that read sessions from one database schema. */
export interface DatabaseQueries {
  /** Selects each session's `id`, `modifiedAt` (milliseconds since 1970) and `bytes`. */
  readonly sessions: string;
  /** Given a session id, selects one row per transcript line, in a column named `line`. */
  readonly lines: string;
}

/**
 * How to find and read the files where an agent records its sessions. Adapters export this as
 * `transcript` from `./transcript`. It does no I/O: `@aepkit/agents/transcripts` finds the files
 * and feeds in their lines.
 */
export interface TranscriptFormat {
  /**
   * The folders to search, relative to the agent's settings folder, such as `['projects']`. A path
   * can also start with `~/`, or with `$NAME`, which only applies if that variable is set.
   */
  readonly folders: readonly string[];
  /** Matches a transcript's `/`-separated path within one of the folders. */
  readonly files: RegExp;
  /** Matches session files that aepkit can't read, so that an import can report skipping them. */
  readonly unsupportedFiles?: RegExp;
  /**
   * For SQLite databases, the queries for each schema that the agent has used. If a session is in
   * several, the most recently modified copy wins, and ties go to the first.
   */
  readonly database?: readonly DatabaseQueries[];
  /** For sessions stored as a folder of JSON files, converts the parsed files to parsed lines. */
  readonly documentsToLines?: (documents: readonly unknown[]) => readonly unknown[];
  /**
   * Returns a session's path within the first folder, for agents whose hooks don't report it. The
   * first segment can be `*`.
   */
  readonly followedFile?: (session: string) => string;
  /**
   * Hooks that the agent doesn't always fire, such as `Interrupt`. During a turn, transcript steps
   * for these hooks are treated as real hook calls.
   */
  readonly missedHooks?: readonly string[];
  /**
   * Set if the prompt hook fires when a prompt is queued, so that only the transcript shows which
   * turn it ends up in.
   */
  readonly showsQueue?: boolean;
  /** Locates continuation files, for agents that start a new file when the user rewinds. */
  readonly rewoundFiles?: (session: string) => SubagentFiles;
  /**
   * A file containing the working folder's path, for transcripts that may omit it. Relative to the
   * transcript's folder.
   */
  readonly cwdFile?: string;
  /**
   * Creates a reader for one file, starting at its first line.
   *
   * @param path the file's path, which for some agents is all that ties a subagent to its session
   * @param cwd the contents of `cwdFile`
   */
  createReader(path?: string, cwd?: string): TranscriptReader;
}

/**
 * Reads one transcript line by line, in bounded memory. Readers are deterministic, so importing a
 * growing file in stages is the same as importing it at once.
 */
export interface TranscriptReader {
  /** Returns a line's steps (often none), or undefined if it isn't recognized. Never throws. */
  read(line: string): readonly TranscriptStep[] | undefined;
  /**
   * Flushes pending steps, such as an open turn's end, once the agent has finished with the file.
   */
  end(): readonly TranscriptStep[];
  /**
   * Previews steps that no hook reports, such as the start of a turn, while `read` is still holding
   * them back. Has no side effects.
   */
  peek?(): readonly TranscriptStep[];
  /** Locates the transcripts of any subagents seen so far. */
  subagents?(): SubagentFiles | undefined;
  /** The latest turn, if the agent marks the start and the end of each one. */
  readonly turn?: TranscriptTurn | undefined;
  /** In a subagent's file, the subagent's id and latest turn. */
  readonly subagentTurn?: (TranscriptTurn & { readonly id: string }) | undefined;
  /**
   * Whether this file holds a single turn, after which the session returns to the previous file.
   */
  readonly isDetour?: boolean;
  /**
   * The latest prompt until the model responds, if the agent puts it back into its input after an
   * interrupt. A long paste is replaced by the placeholder that the input shows.
   */
  readonly unansweredPrompt?: string | undefined;
  /** Set once the agent has moved the conversation to another session. */
  readonly move?: SessionMove | undefined;
  /** The latest limits and context usage, if recorded. Each update is a new object. */
  readonly gauges?: Gauges | undefined;
  /** How many responses were skipped as copies from another session. */
  readonly copies?: number;
  /** How many statuses the reader didn't know, in lines that it otherwise recognized. */
  readonly unknownValues?: number;
  /** The agent version that wrote the latest line, if known. */
  readonly version: string | undefined;
}

/** Says where a conversation continues. */
export interface SessionMove {
  /** The id of the new session. */
  readonly session: string;
  /** If a turn was open, the step that starts it in the new session. No hook reports that. */
  readonly turn?: TranscriptStep | undefined;
}

/** Where to find a session's subagent transcripts. */
export interface SubagentFiles {
  /** The folder to search recursively, relative to the folder of the session's transcript. */
  readonly folder: string;
  /** If set, only files whose name contains one of these ids match. */
  readonly ids?: readonly string[];
}

/**
 * Something that happened in a session, expressed as the hook call that would report it. That way
 * it gets the same mappings, capture levels, redaction and digests as a live call.
 */
export interface TranscriptStep {
  /**
   * A deduplication id built from the agent's own, such as `prompt 1f0c…` or `call toolu_01…`. It
   * must be stable across reads, and across copies of the line in other files.
   */
  readonly id: string;
  /** Set if other sessions can use the same `id` for other steps, as in `call call_0`. */
  readonly isLocal?: boolean;
  /** Milliseconds since 1970. */
  readonly time: number;
  /** The payload that the hook would have sent, including the session, hook name and run. */
  readonly payload: JsonObject;
  /** Overrides the hook's mapping, for information that no hook reports, such as `usageEvent`. */
  readonly events?: readonly HookEvent[];
  /**
   * A subagent whose own transcript may have a more accurate version of this step. If so,
   * `completeSteps` in `@aepkit/agents` drops this one.
   */
  readonly copyOf?: string | undefined;
  /**
   * For a rewind that starts a new file, the previous file (whose name ends in `id`) and the byte
   * offset of the first undone line. `completeSteps` turns this into the Event.
   */
  readonly rewoundFrom?: { readonly folder: string; readonly id: string; readonly offset: number };
  /**
   * Tokens in the agent's totals that this file's responses don't account for. They include
   * subagent usage, so the step has no Events until `completeSteps` subtracts that.
   */
  readonly surplus?: {
    readonly models: readonly ResponseTokens[];
    /** Start of the period that ends with this step, in milliseconds since 1970. */
    readonly since: number;
  };
}

/** The step-specific input to {@link transcriptStep}. */
export interface StepParts extends Pick<TranscriptStep, 'id' | 'time'> {
  /** Payload fields, in addition to those common to the whole session. */
  readonly members?: object;
  /** Overrides the hook's mapping, which allows made-up hook names such as `Answer`. */
  readonly event?: HookEvent | undefined;
}

/**
 * Creates a {@link TranscriptStep}, omitting undefined payload fields.
 *
 * @param common the fields that identify the session, hook and run
 */
export function transcriptStep(
  common: object,
  { id, time, members, event }: StepParts,
): TranscriptStep {
  const payload = { ...common, ...members };
  const events = event === undefined ? undefined : [event];
  return defined({ id, time, payload: defined(payload) as JsonObject, events });
}

const TURN_STARTS: readonly unknown[] = ['UserPromptSubmit', 'UnannouncedPrompt'];
const TURN_ENDS: readonly unknown[] = ['Stop', 'StopFailure', 'Interrupt'];

/**
 * Appends a session end if these steps end a turn. Use it for one-shot programs such as
 * `claude -p`. A later turn resumes the session.
 */
export function withExit(steps: readonly TranscriptStep[]): readonly TranscriptStep[] {
  const end = steps.findLast(({ payload }) => TURN_ENDS.includes(payload.hook_event_name));
  if (end === undefined) return steps;
  // If it took the next prompt to reveal the end, an exit here would cancel the new turn.
  const laterSteps = steps.slice(steps.indexOf(end) + 1);
  if (laterSteps.some(({ payload }) => TURN_STARTS.includes(payload.hook_event_name))) return steps;
  const payload = { ...end.payload, hook_event_name: 'SessionEnd' };
  return [...steps, { id: `exit ${end.id}`, time: end.time, payload }];
}

const MAX_ERROR_CHARS = 10_000;

/**
 * Returns `x.{agent}.run.error`, for failures that hooks don't report. It marks the turn as failed
 * even if it has already ended.
 */
export function errorEvent(agent: string, message: string): HookEvent {
  return {
    ...vendorEvent(agent, 'run.error', { error: { message: message.slice(0, MAX_ERROR_CHARS) } }),
    isContent: true,
  };
}

/** Returns `x.{agent}.session.model`, which sets the session's current model. */
export function modelEvent(agent: string, model: string): HookEvent {
  const data = { model: model.slice(0, MAX_IDENTIFIER_LENGTH).toWellFormed() };
  return { ...vendorEvent(agent, 'session.model', data), outsideRun: true };
}

/** Returns the Event for a session name chosen by the user or the agent. */
export function nameEvent(agent: string, name: string): HookEvent {
  const data = { name: name.slice(0, MAX_IDENTIFIER_LENGTH).toWellFormed() };
  return { ...vendorEvent(agent, 'session.named', data), isContent: true, outsideRun: true };
}
