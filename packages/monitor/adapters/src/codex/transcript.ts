// Routes each line of a Codex transcript to the thread it belongs to.
import type { JsonValue } from '@aepkit/envelope';
import { ignoreErrors } from '@aepkit/utils';

import {
  firstString,
  type Gauges,
  own,
  ownCount,
  ownString,
  ownTime,
  parsePayload,
  type SubagentFiles,
  toRemoteName,
  type TranscriptFormat,
  type TranscriptReader,
  type TranscriptStep,
  type TranscriptTurn,
  withExit,
} from '../kit/index.js';
import { CopyFinder } from './transcript-copies.js';
import { createLegacyParser, type Line } from './transcript-legacy.js';
import { Thread } from './transcript-thread.js';

/** File names end with the thread id. */
const THREAD_ID_IN_PATH = /rollout-[\dT-]{19}-([\da-f-]{36})\.jsonl(?:\.zst)?$/;
/** After a rewind, a thread continues in a file with a second id. */
const REWOUND_FILE = /_[\da-f-]{36}\.jsonl(?:\.zst)?$/;
/** Relative to a transcript's own folder, `{year}/{month}/{day}`. */
const SESSIONS_FOLDER = '../../..';

/**
 * Codex writes one file per session, and one per subagent. Versions 0.80.0 to 0.177.3 are known. A
 * command that never ends has no item, so an import lacks it.
 */
export const transcript: TranscriptFormat = {
  folders: ['sessions', 'archived_sessions'],
  files: /^(?:\d{4}\/\d\d\/\d\d\/)?rollout-[^/]+\.jsonl(?:\.zst)?$/,
  // No hook reports a failed turn, a goal turn, or a call that was denied or couldn't start. `Stop`
  // fires before other hooks have had the chance to continue the turn.
  missedHooks: ['Stop', 'Interrupt', 'PermissionReply', 'CallStatus', 'UnannouncedPrompt'],
  rewoundFiles: (session) => ({ folder: SESSIONS_FOLDER, ids: [`${session}_`] }),
  createReader: (path = '') => new Reader(path),
};

interface OpenThread {
  readonly id: string;
  readonly thread: Thread;
  readonly copyFinder: CopyFinder;
  /** Whether `codex exec` started the session. */
  readonly isOneShot: boolean;
  /** Whether it has produced a step that isn't a copy. */
  hasOwnSteps: boolean;
}

class Reader implements TranscriptReader {
  version: string | undefined;
  isDetour = false;
  copies = 0;
  readonly #path: string;
  readonly #threadIdFromPath: string | undefined;
  readonly #parseLegacy = createLegacyParser();
  #current: OpenThread | undefined;

  constructor(path: string) {
    this.#path = path;
    this.#threadIdFromPath = THREAD_ID_IN_PATH.exec(path)?.[1];
  }

  /** Excludes a subagent's turns, which aren't the session's. */
  get turn(): TranscriptTurn | undefined {
    const thread = this.#current?.thread;
    return thread?.subagent === undefined ? thread?.turn : undefined;
  }

  get subagentTurn(): TranscriptReader['subagentTurn'] {
    const { subagent: id, turn } = this.#current?.thread ?? {};
    return id === undefined || turn === undefined ? undefined : { ...turn, id };
  }

  get gauges(): Gauges | undefined {
    return this.#current?.thread.gauges;
  }

  read(text: string): readonly TranscriptStep[] | undefined {
    const value = ignoreErrors(() => parsePayload(text) as JsonValue);
    const line = parseLine(value) ?? this.#parseLegacy(value);
    if (line === undefined) return undefined;
    if (line.type === 'session_meta') return this.#readHeader(line);
    // The header is missing, so fall back to the file name.
    if (this.#current === undefined && this.#threadIdFromPath !== undefined) {
      this.#openThread(this.#threadIdFromPath, undefined, line.time);
    }
    return this.#current === undefined ? undefined : this.#readInThread(this.#current, line);
  }

  end(): readonly TranscriptStep[] {
    return this.#current?.thread.end() ?? [];
  }

  /** A subagent can start on a later day than its session, so search every date's folder. */
  subagents(): SubagentFiles | undefined {
    const ids = [...(this.#current?.thread.subagents.keys() ?? [])];
    return ids.length === 0 ? undefined : { folder: SESSIONS_FOLDER, ids };
  }

  #readInThread(openThread: OpenThread, line: Line): readonly TranscriptStep[] | undefined {
    const { time, ordinal, payload } = line;
    const isCopy = openThread.copyFinder.isCopy(time, ordinal, ownString(payload, 'turn_id'));
    // Copies are read too, because they update the token totals.
    const steps = openThread.thread.read(line);
    if (steps === undefined) return undefined;
    if (isCopy) {
      openThread.thread.forgetCopy();
      if (steps.some((step) => step.payload.hook_event_name === 'Answer')) this.copies += 1;
      return [];
    }
    openThread.hasOwnSteps ||= steps.length > 0;
    return openThread.isOneShot ? withExit(steps) : steps;
  }

  /**
   * The first `session_meta` describes the thread. One with a different id starts a copy or, if the
   * thread has already done work, means that two files were concatenated.
   */
  #readHeader({ payload, time }: Line): readonly TranscriptStep[] | undefined {
    const id = ownString(payload, 'id');
    if (id === undefined) return undefined;
    this.version = ownString(payload, 'cli_version') ?? this.version;
    const openThread = this.#current;
    if (id === openThread?.id) return [];
    if (openThread?.hasOwnSteps === false) {
      openThread.copyFinder.begin(time);
      return [];
    }
    const steps = this.end();
    this.#openThread(id, payload, time);
    return [...steps, ...this.#reportRewind(own(payload, 'history_base'), time)];
  }

  /** Forks also have a base, but aren't rewinds. A rewind without a base undoes every turn. */
  #reportRewind(base: JsonValue | undefined, time: number): readonly TranscriptStep[] {
    if (this.#current === undefined || !REWOUND_FILE.test(this.#path)) return [];
    const { id: session, thread } = this.#current;
    const id = ownString(base, 'thread_id') ?? session;
    const rewoundFrom = { folder: SESSIONS_FOLDER, id, offset: ownCount(base, 'end_byte_offset') };
    return [{ ...thread.step('Rewind', { id: `rewind ${session} ${time}`, time }), rewoundFrom }];
  }

  #openThread(id: string, meta: JsonValue | undefined, time: number): void {
    const session = resolveSessionId(id, meta);
    // `/review` runs in a subagent, but hooks report it as one of the session's turns, with this
    // file. Versions without `session_id` write that turn to the session's own file.
    this.isDetour =
      own(own(meta, 'source'), 'subagent') === 'review' && own(meta, 'session_id') !== undefined;
    const thread = new Thread({
      session,
      subagent: session === id || this.isDetour ? undefined : id,
      time,
      cwd: ownString(meta, 'cwd'),
      branch: ownString(own(meta, 'git'), 'branch'),
      remote: toRemoteName(ownString(own(meta, 'git'), 'repository_url')),
      hasItems: hasCommandItems(meta),
      isReviewer: ownString(own(own(meta, 'source'), 'subagent'), 'other') === 'guardian',
    });
    const copyFinder = new CopyFinder(id, ownCount(meta, 'subagent_history_start_ordinal'));
    const isOneShot = ownString(meta, 'source') === 'exec';
    this.#current = { id, thread, copyFinder, isOneShot, hasOwnSteps: false };
  }
}

function parseLine(line: JsonValue | undefined): Line | undefined {
  const type = ownString(line, 'type');
  const time = ownTime(line);
  if (type === undefined || !(time >= 0)) return undefined;
  return { type, payload: own(line, 'payload'), time, ordinal: own(line, 'ordinal') };
}

/** `codex migrate-rollouts` changes an old file's mode, but can't add the missing items. */
function hasCommandItems(meta: JsonValue | undefined): boolean {
  const isOld = /^0\.14[4-6]\./.test(ownString(meta, 'cli_version') ?? '');
  return ownString(meta, 'history_mode') === 'paginated' && !isOld;
}

/** Up to version 0.139, a subagent records only its parent rather than its session. */
function resolveSessionId(id: string, meta: JsonValue | undefined): string {
  const spawn = own(own(own(meta, 'source'), 'subagent'), 'thread_spawn');
  const session = firstString(meta, 'session_id', 'parent_thread_id');
  return session ?? firstString(spawn, 'parent_thread_id') ?? id;
}
