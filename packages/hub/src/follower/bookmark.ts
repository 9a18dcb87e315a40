import { ignoreErrors, isCount, own } from '@aepkit/utils';

import type { EventLog, LogOffset } from '../event-log.js';
import type { Progress } from './contracts.js';

/** The list of sessions may be rewritten every second, and a log on files keeps each version. */
const MAX_LIST_LENGTH = 8192;

/**
 * A follower's saved progress, in two of the log's bookmarks. The first is the offset before the
 * oldest unhandled Event. The second is a whole `Progress`, so that one failing session doesn't
 * make a restart repeat the Events of all others. Each is true by itself, so a crash between the
 * two writes can only cause repeats.
 */
export class Bookmark {
  readonly #log: EventLog;
  readonly #names: { readonly offset: string; readonly sessions: string };
  readonly #saved = { offset: '', sessions: '' };
  /** The `offset` of the progress that was last loaded or saved. */
  #previousOffset = 0;
  #isDiscarded = false;

  constructor(log: EventLog, name: string) {
    this.#log = log;
    this.#names = { offset: `follow:${name}`, sessions: `follow-sessions:${name}` };
  }

  /** @param start where to start if nothing has been saved */
  async load(start: LogOffset): Promise<Progress> {
    const log = this.#log;
    const saved = this.#saved;
    saved.offset = (await log.bookmark(this.#names.offset)) ?? '';
    saved.sessions = (await log.bookmark(this.#names.sessions)) ?? '';
    await log.shared?.sync();
    const offset = Math.min(saved.offset === '' ? start : Number(saved.offset), log.offset());
    const listed = parseProgress(saved.sessions);
    if (listed === undefined || listed.offset <= offset || listed.offset > log.offset()) {
      this.#previousOffset = offset;
      return { offset, sessions: [] };
    }
    this.#previousOffset = listed.offset;
    const sessions = listed.sessions.map(([name, at]) => [name, Math.max(at, offset)] as const);
    return { offset: listed.offset, sessions };
  }

  /** @param isLast whether to list even the sessions whose calls have only just started */
  async save({ offset, sessions }: Progress, isLast: boolean): Promise<void> {
    const behind = sessions.filter(([, at]) => at < offset).sort(([, a], [, b]) => a - b);
    const [, oldest = offset] = behind[0] ?? [];
    const isListed = oldest < (isLast ? offset : this.#previousOffset);
    this.#previousOffset = offset;
    await this.#write('offset', String(oldest));
    await this.#write('sessions', isListed ? formatProgress({ offset, sessions: behind }) : '');
  }

  /** Stops saving, because the offsets may now stand for other Events. */
  discard(): void {
    this.#isDiscarded = true;
  }

  async #write(part: 'offset' | 'sessions', text: string): Promise<void> {
    if (this.#isDiscarded || text === this.#saved[part]) return;
    await this.#log.setBookmark(this.#names[part], text);
    this.#saved[part] = text;
  }
}

/** The sessions must be sorted by offset. The first that doesn't fit sets `offset` instead. */
function formatProgress({ offset, sessions }: Progress): string {
  let length = 0;
  for (const [index, session] of sessions.entries()) {
    length += JSON.stringify(session).length + 1;
    if (length <= MAX_LIST_LENGTH) continue;
    const [, at] = session;
    return JSON.stringify({ offset: at, sessions: sessions.slice(0, index) });
  }
  return JSON.stringify({ offset, sessions });
}

function parseProgress(text: string): Progress | undefined {
  const value = ignoreErrors((): unknown => JSON.parse(text));
  const offset = own(value, 'offset');
  const sessions = own(value, 'sessions');
  const isValid = isCount(offset) && Array.isArray(sessions) && sessions.every(isSession);
  return isValid ? { offset, sessions } : undefined;
}

function isSession(value: unknown): value is [session: string, offset: LogOffset] {
  const [session, offset] = Array.isArray(value) ? (value as unknown[]) : [];
  return typeof session === 'string' && isCount(offset);
}
