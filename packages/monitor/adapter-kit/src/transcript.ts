import { vendorEvent } from '@aepkit/activity/vendor-events';
import type { JsonObject } from '@aepkit/envelope';
import { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/producer';
import { defined } from '@aepkit/utils';

import type { Gauges } from './gauges.js';
import type { HookEvent } from './hook-event.js';
import type { TranscriptTurn } from './observation.js';
import type { ResponseTokens } from './tokens.js';

/** SQL that reads the sessions in one schema of a database. */
export interface DatabaseQueries {
  /** Returns `id`, `modifiedAt` (milliseconds since 1970) and `bytes` of each session. */
  readonly sessions: string;
  /**
   * Takes the id of a session. Returns a row for each line of its transcript, in the column `line`.
   */
  readonly lines: string;
}

/**
 * How to find and read the transcripts of an agent: the files in which it keeps its sessions. The
 * package of the agent exports one as `transcript` from its entry `./transcript`. It has no I/O:
 * `@aepkit/agents/transcripts` finds the files and passes their lines.
 */
export interface TranscriptFormat {
  /**
   * Folders with transcripts, below the one that has the agent's settings: `['projects']`. A folder
   * that starts with `~/` is in the home folder. A folder that starts with `$NAME` counts if that
   * environment variable is set.
   */
  readonly folders: readonly string[];
  /** Matches the path of a transcript below such a folder, written with `/`. */
  readonly files: RegExp;
  /**
   * Matches the paths of other files with parts of sessions, which aepkit can't read. An import
   * says that it has left them out.
   */
  readonly unsupportedFiles?: RegExp;
  /**
   * For files that are SQLite databases with many sessions: the queries for each schema that the
   * agent has had. If a session is in several, the copy that changed last counts, or else the
   * first.
   */
  readonly database?: readonly DatabaseQueries[];
  /**
   * For sessions that are a folder of JSON files: returns the lines, as values, from the contents
   * of these files.
   */
  readonly documentsToLines?: (documents: readonly unknown[]) => readonly unknown[];
  /**
   * For agents whose hooks do not name the transcript of a session: returns its path below the
   * first folder. The path can start with `*` in place of the name of a folder.
   */
  readonly followedFile?: (session: string) => string;
  /**
   * Hooks that the agent does not always call, such as `Interrupt`. During a turn, the steps with
   * these hooks count as hook calls. Default: none.
   */
  readonly missedHooks?: readonly string[];
  /**
   * Whether the hook for a prompt is called when the prompt is queued, so that only the transcript
   * says which turn it becomes part of. Default false.
   */
  readonly showsQueue?: boolean;
  /**
   * Whether the lines have no ids and no exact times, so that nothing matches them to hook calls.
   * They are then read only for sessions that hooks have not reported. Default false.
   */
  readonly lacksIds?: boolean;
  /**
   * For agents that end a session when a person rewinds it, and continue it in a new file: returns
   * where such files are.
   */
  readonly rewoundFiles?: (session: string) => SubagentFiles;
  /**
   * For transcripts that may not name their working folder: a file that contains its path, relative
   * to the folder of the transcript.
   */
  readonly cwdFile?: string;
  /**
   * Creates the reader of one file. It sees the lines from the first one on.
   *
   * @param path path of the file. Some agents say only there to which session a subagent belongs.
   * @param cwd content of `cwdFile`
   * @param modifiedAt when the file was last written, in milliseconds since 1970
   */
  createReader(path?: string, cwd?: string, modifiedAt?: number): TranscriptReader;
}

/**
 * Reader of one transcript, line by line. The same lines always give the same steps: so a file that
 * grows between two imports counts like one that is imported whole. Its memory has a limit.
 */
export interface TranscriptReader {
  /**
   * Returns what a line means, often nothing. Undefined: the reader does not understand the line.
   * It never throws.
   */
  read(line: string): readonly TranscriptStep[] | undefined;
  /**
   * Returns what is still open after the last line of a file that the agent no longer writes, such
   * as a turn without an end.
   */
  end(): readonly TranscriptStep[];
  /**
   * Returns steps that no hook reports, such as the start of a turn, while `read` still holds them
   * back to see what follows. It changes nothing in the reader.
   */
  peek?(): readonly TranscriptStep[];
  /**
   * Returns where the transcripts of the subagents are, as far as the lines have said. Undefined:
   * there are none.
   */
  subagents?(): SubagentFiles | undefined;
  /** The latest turn, if the agent marks the start and the end of each one. */
  readonly turn?: TranscriptTurn | undefined;
  /** If the file is that of a subagent: its id, and its own latest turn. */
  readonly subagentTurn?: (TranscriptTurn & { readonly id: string }) | undefined;
  /** Whether the file has a single turn, after which the session continues in the file before. */
  readonly isDetour?: boolean;
  /** The latest limits and context, if the agent writes them. New figures are a new object. */
  readonly gauges?: Gauges | undefined;
  /** Number of answers that were left out, because the agent copied them from another session. */
  readonly copies?: number;
  /** Version of the agent that wrote the latest line, if it says so. */
  readonly version: string | undefined;
}

/** Place of the transcripts of a session's subagents: the agents that its agent has started. */
export interface SubagentFiles {
  /** Folder that has them at any depth, relative to the folder of the session's transcript. */
  readonly folder: string;
  /** The name of each file contains one of these ids. Default: all transcripts in the folder. */
  readonly ids?: readonly string[];
}

/**
 * Something that happened in a session, in the form of the hook call that reports it. So the table
 * of the adapter makes the Events, with the same capture levels, redaction and digests.
 */
export interface TranscriptStep {
  /**
   * Name of what happened, made of the agent's own id: `prompt 1f0c…`, `call toolu_01…`,
   * `answer msg_01…`. It is the same each time that a file is read, and in copies of the line in
   * other files. Each name counts once.
   */
  readonly id: string;
  /** Milliseconds since 1970. */
  readonly time: number;
  /** The call as the hook would have sent it, with session, name of the hook and run. */
  readonly payload: JsonObject;
  /**
   * Events to use instead of those from the table of the adapter. They carry information that no
   * hook reports, as `usageEvent` does.
   */
  readonly events?: readonly HookEvent[];
  /**
   * Id of a subagent whose own transcript may have the same step. That one is more exact, so
   * `completeSteps` of `@aepkit/agents` then drops this one.
   */
  readonly copyOf?: string | undefined;
  /**
   * For a rewind that begins a new file: the earlier file, whose name ends in `id`, and the byte
   * offset from which its lines were taken back. `completeSteps` turns that into the Event.
   */
  readonly rewoundFrom?: { readonly folder: string; readonly id: string; readonly offset: number };
  /**
   * Tokens that the agent's own totals have beyond the answers in this file. They include those of
   * subagents, so the step has no Events until `completeSteps` of `@aepkit/agents` takes these off.
   */
  readonly surplus?: {
    readonly models: readonly ResponseTokens[];
    /** Start of the period that ends with this step, in milliseconds since 1970. */
    readonly since: number;
  };
}

/** The parts of a {@link TranscriptStep} that a reader finds. */
export interface StepParts extends Pick<TranscriptStep, 'id' | 'time'> {
  /** Members of the payload, besides those that every hook call of the session has. */
  readonly members?: object;
  /** Replaces the mapping of the hook. So the hook can have a name of our own, such as `Answer`. */
  readonly event?: HookEvent | undefined;
}

/**
 * Creates a {@link TranscriptStep}. Members of the payload that are undefined are left out.
 *
 * @param common members that name the session, the hook and the run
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
 * Returns the steps of a line, and the end of the session if they end a turn. It is for a program
 * that exits after its turn, such as `claude -p`. A later turn resumes the session.
 */
export function withExit(steps: readonly TranscriptStep[]): readonly TranscriptStep[] {
  const end = steps.findLast(({ payload }) => TURN_ENDS.includes(payload.hook_event_name));
  if (end === undefined) return steps;
  // If only the next prompt has shown that a turn was over, an exit would cancel the new turn.
  const later = steps.slice(steps.indexOf(end) + 1);
  if (later.some(({ payload }) => TURN_STARTS.includes(payload.hook_event_name))) return steps;
  const payload = { ...end.payload, hook_event_name: 'SessionEnd' };
  return [...steps, { id: `exit ${end.id}`, time: end.time, payload }];
}

const MAX_ERROR_CHARS = 10_000;

/**
 * Returns the Event for a failed turn that hooks do not report as such: `x.{agent}.run.error`. It
 * marks the turn as failed, even if the turn has already ended.
 */
export function errorEvent(agent: string, message: string): HookEvent {
  return {
    ...vendorEvent(agent, 'run.error', { error: { message: message.slice(0, MAX_ERROR_CHARS) } }),
    isContent: true,
  };
}

/** Returns the Event for the model that a session uses from now on: `x.{agent}.session.model`. */
export function modelEvent(agent: string, model: string): HookEvent {
  const data = { model: model.slice(0, MAX_IDENTIFIER_LENGTH).toWellFormed() };
  return { ...vendorEvent(agent, 'session.model', data), outsideRun: true };
}

/** Returns the Event for the name that a person or the agent has given to a session. */
export function nameEvent(agent: string, name: string): HookEvent {
  return {
    ...vendorEvent(agent, 'session.named', {
      name: name.slice(0, MAX_IDENTIFIER_LENGTH).toWellFormed(),
    }),
    isContent: true,
    outsideRun: true,
  };
}
