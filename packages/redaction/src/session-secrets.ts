import { BoundedMap } from '@aepkit/utils';

import { MAX_SECRETS, SecretMemory } from './secret-memory.js';

const MAX_SESSIONS = 1000;
/** Limit for all sessions together. */
const MAX_TOTAL_SECRETS = 5000;

type Sessions = BoundedMap<SecretMemory>;

/**
 * A {@link SecretMemory} for each session. Beyond 1000 sessions or 5000 secrets, the session that
 * has been idle the longest is forgotten.
 *
 * Pass `sender` for Events from someone else. Each sender has separate memories, so it can't
 * blank out words in someone else's session. Other senders share separate limits, so they can't
 * make it forget your secrets. Among them, the one that has the most is forgotten first.
 */
export class SessionSecrets {
  readonly #localSessions = createSessionMap();
  /** Only has the senders that have secrets. */
  readonly #remoteSessions = new Map<string, Sessions>();

  /** Returns a session's memory. It's only stored once it holds a secret, so ask for each use. */
  of(session: string, sender?: string): SecretMemory {
    const existing = this.#find(sender)?.touch(session);
    if (existing !== undefined) return existing;
    const memory: SecretMemory = new SecretMemory((secret) => {
      const sessions = this.#find(sender) ?? createSessionMap();
      // Another caller may have stored a memory for this session in the meantime.
      const stored = sessions.get(session) ?? memory;
      if (stored !== memory) {
        stored.add(secret);
        return;
      }
      sessions.set(session, memory, Math.min(memory.added, MAX_SECRETS));
      if (sender === undefined) return;
      this.#remoteSessions.set(sender, sessions);
      this.#trim(({ size }) => size, MAX_SESSIONS);
      this.#trim(({ totalSize }) => totalSize, MAX_TOTAL_SECRETS);
    });
    return memory;
  }

  /** Returns a sender's secrets by session, for transfer to another thread. Never persist them. */
  entries(sender?: string): [session: string, secrets: string[]][] {
    const sessions = this.#find(sender) ?? createSessionMap();
    return Array.from(sessions.keys(), (key) => [key, sessions.get(key)?.values() ?? []]);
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

  #find(sender: string | undefined): Sessions | undefined {
    return sender === undefined ? this.#localSessions : this.#remoteSessions.get(sender);
  }

  /** Forgets sessions until the other senders together are within a limit. */
  #trim(measure: (sessions: Sessions) => number, limit: number): void {
    const senders = [...this.#remoteSessions];
    while (senders.reduce((sum, [, sessions]) => sum + measure(sessions), 0) > limit) {
      const [sender, sessions] = senders.reduce((a, b) => (measure(b[1]) < measure(a[1]) ? a : b));
      const [idlest = ''] = sessions.keys();
      sessions.delete(idlest);
      if (sessions.size === 0) this.#remoteSessions.delete(sender);
    }
  }
}

function createSessionMap(): Sessions {
  return new BoundedMap(MAX_SESSIONS, { maxSize: MAX_TOTAL_SECRETS });
}
