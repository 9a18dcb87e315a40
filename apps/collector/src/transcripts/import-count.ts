import type { WireEvent } from '@aepkit/envelope';
import { elementsOf, own } from '@aepkit/envelope/internal';

/** Numbers of an import. */
export interface ImportTotals {
  /** Sessions, turns and so on that were not in the history. */
  sessions: number;
  turns: number;
  calls: number;
  answers: number;
  inputTokens: number;
  outputTokens: number;
  events: number;
  /** Lines that aepkit does not understand, and versions of the agents that wrote such lines. */
  unknownLines: number;
  unknownVersions: readonly string[];
}

const MAX_VERSIONS = 20;

/** Returns the totals of an import that has not begun. */
export function noTotals(): ImportTotals {
  return { sessions: 0, turns: 0, calls: 0, answers: 0, inputTokens: 0, outputTokens: 0, events: 0, unknownLines: 0, unknownVersions: [] };
}

/** Counts an Event that the import has stored. */
export function countEvent(totals: ImportTotals, { event: { type, data } }: WireEvent): void {
  totals.events += 1;
  if (type === 'session.started') totals.sessions += 1;
  if (type === 'run.started') totals.turns += 1;
  if (type === 'tool.requested') totals.calls += 1;
  for (const usage of type.endsWith('.run.usage') ? elementsOf(data?.models) : []) {
    totals.answers += 1;
    totals.inputTokens += Number(own(usage, 'input') ?? 0);
    totals.outputTokens += Number(own(usage, 'output') ?? 0);
  }
}

/** Counts a line that aepkit does not understand. */
export function countUnknown(totals: ImportTotals, agent: string, version = '(unknown version)'): void {
  totals.unknownLines += 1;
  totals.unknownVersions = [...new Set(totals.unknownVersions).add(`${agent} ${version}`)].slice(0, MAX_VERSIONS).sort();
}
