import type { AepEvent } from '@aepkit/envelope';

/** One consumer's account. It knows only what the programs emitted, and what its own loop got. */
export class Ledger {
  /** The Events that have yet to arrive, with the round in which each was emitted. */
  readonly due = new Map<string, number>();
  readonly problems: string[] = [];
  gaps = 0;
  readonly #received = new Set<string>();
  readonly #lastSeqs = new Map<string | undefined, number>();

  receive({ id, type, session, seq }: AepEvent): void {
    if (this.#received.has(id)) {
      this.problems.push(`${type} ${id} came twice`);
    } else if (seq !== undefined) {
      const lastSeq = this.#lastSeqs.get(session) ?? -1;
      if (seq <= lastSeq) this.problems.push(`in ${session}, ${seq} came after ${lastSeq}`);
      this.#lastSeqs.set(session, seq);
    }
    this.#received.add(id);
    this.due.delete(id);
  }

  /** Stops expecting the Events from before a round, and returns how many never came. */
  writeOff(before: number): number {
    const missed = [...this.due].filter(([, round]) => round < before);
    for (const [id] of missed) this.due.delete(id);
    return missed.length;
  }
}
