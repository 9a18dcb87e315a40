import { BoundedMap } from '@aepkit/utils';

import { MAX_SECRETS, SecretMemory } from './secret-memory.js';

const MAX_SESSIONS = 1000;
/** Limit for all sessions together. */
const MAX_TOTAL_SECRETS = 5000;

/**
 * A {@link SecretMemory} for each session. Beyond 1000 sessions or 5000 secrets, the session that
 * has been idle the longest is forgotten.
 *
 * Pass `sender` for Events from someone else. Each sender has separate memories, so it can't
 * blank out words in someone else's session. Other senders share separate limits, so they can't
 * make it forget your secrets.
 */
export class SessionSecrets {
  readonly #localSessions = createSessionMap();
  readonly #remoteSessions = createSessionMap();

  /** Returns a session's memory. It's only stored once it holds a secret, so ask for each use. */
  of(session: string, sender?: string): SecretMemory {
    const { sessions, prefix } = this.#select(sender);
    const key = prefix + session;
    const existing = sessions.touch(key);
    if (existing !== undefined) return existing;
    const memory: SecretMemory = new SecretMemory((secret) => {
      // Another caller may have stored a memory for this session in the meantime.
      const stored = sessions.get(key) ?? memory;
      if (stored === memory) sessions.set(key, memory, Math.min(memory.added, MAX_SECRETS));
      else stored.add(secret);
    });
    return memory;
  }

  /** Returns a sender's secrets by session, for transfer to another thread. Never persist them. */
  entries(sender?: string): [session: string, secrets: string[]][] {
    const { sessions, prefix } = this.#select(sender);
    return [...sessions.keys()]
      .filter((key) => key.startsWith(prefix))
      .map((key) => [key.slice(prefix.length), sessions.get(key)?.values() ?? []]);
  }

  /** @internal Adds the secrets that another thread has found. */
  addAll(
    entries: Iterable<readonly [session: string, secrets: readonly string[]]>,
    sender?: string,
  ): void {
    for (const [session, secrets] of entries) {
      const memory = this.of(session, sender);
      for (const secret of secrets) memory.add(secret);
    }
  }

  /** Returns the map that holds a sender's sessions, and the prefix of their keys in it. */
  #select(sender: string | undefined): { sessions: BoundedMap<SecretMemory>; prefix: string } {
    return sender === undefined
      ? { sessions: this.#localSessions, prefix: '' }
      : { sessions: this.#remoteSessions, prefix: JSON.stringify(sender) };
  }
}

function createSessionMap(): BoundedMap<SecretMemory> {
  return new BoundedMap(MAX_SESSIONS, { maxSize: MAX_TOTAL_SECRETS });
}
