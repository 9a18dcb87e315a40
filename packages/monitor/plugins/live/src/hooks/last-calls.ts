import type { History } from '@aepkit/history';

/** The time of an agent's last call is written at most this often, in milliseconds. */
const SAVE_MS = 60_000;

type Checkpoints = Pick<History, 'checkpoint' | 'setCheckpoint'>;

/** Knows when the last hook call of each agent came, also after a restart. */
export class LastCalls {
  readonly #history: Checkpoints;
  readonly #times = new Map<string, { readonly calledAt: number; readonly savedAt: number }>();

  constructor(history: Checkpoints) {
    this.#history = history;
  }

  /** Notes that a call of an agent has come now. */
  add(agent: string): void {
    const calledAt = Date.now();
    const savedAt = this.#times.get(agent)?.savedAt ?? 0;
    const isDue = Math.abs(calledAt - savedAt) >= SAVE_MS;
    this.#times.set(agent, { calledAt, savedAt: isDue ? calledAt : savedAt });
    if (isDue) void this.#save(agent, calledAt);
  }

  /** Returns milliseconds since 1970, or null if no call has ever come. */
  async find(agent: string): Promise<number | null> {
    const calledAt = this.#times.get(agent)?.calledAt;
    return calledAt ?? (await this.#history.checkpoint(toCheckpointName(agent))) ?? null;
  }

  /** Writes the times that are only in memory. */
  async close(): Promise<void> {
    for (const [agent, { calledAt, savedAt }] of this.#times) {
      if (calledAt !== savedAt) await this.#save(agent, calledAt);
    }
  }

  /** The time is only advice. If the history fails, the hook calls themselves report that. */
  async #save(agent: string, time: number): Promise<void> {
    await this.#history.setCheckpoint(toCheckpointName(agent), time).catch(() => undefined);
  }
}

function toCheckpointName(agent: string): string {
  return `last hook call of ${agent}`;
}
