// Hooks and transcripts each add suffixes to the call ids that a model repeats. Those differ once
// hooks have missed a call, so such calls are matched by their turn and input.
import { isNumbered, toAgentCallId } from '@aepkit/adapters/kit';
import type { AepEvent, JsonObject } from '@aepkit/envelope';
import { ownString } from '@aepkit/utils';

interface Start {
  readonly id: string;
  /** Its turn and the agent's id. */
  readonly group: string;
  readonly digest: string | undefined;
}

/** Translates one session's numbered call ids from a transcript's to the stored ones. */
export class NumberedCalls {
  /** The calls that hooks reported, by stored id. Those with a match have no value. */
  readonly #reported = new Map<string, Start | undefined>();
  readonly #storedIds = new Map<string, string>();

  addReported(event: AepEvent): void {
    const start = toStart(event);
    if (start !== undefined) this.#reported.set(start.id, start);
  }

  /** Matches a batch's calls. Their runs have to be the stored ones. */
  match(events: readonly AepEvent[]): void {
    if (this.#reported.size === 0) return;
    const starts = events.flatMap((event) => toStart(event) ?? []);
    // Hooks can report an input in another form, so the order in the turn is the fallback.
    for (const needsSameInput of [true, false]) {
      for (const { id, group, digest } of starts) {
        if (this.#storedIds.has(id)) continue;
        const match = [this.#reported.get(id), ...this.#reported.values()].find(
          (other) => other?.group === group && (!needsSameInput || other.digest === digest),
        );
        if (match !== undefined) this.#reported.set(match.id, undefined);
        else if (needsSameInput) continue;
        const freeId = `${id}${id === toAgentCallId(id) ? '#' : '.'}imported`;
        this.#storedIds.set(id, match?.id ?? (this.#reported.has(id) ? freeId : id));
      }
    }
  }

  withStoredId(event: AepEvent): AepEvent {
    const tool = event.data?.tool as JsonObject | undefined;
    const id = this.#storedIds.get(ownString(tool, 'call_id') ?? '');
    if (id === undefined) return event;
    return { ...event, data: { ...event.data, tool: { ...tool, call_id: id } } };
  }
}

function toStart({ type, run, data }: AepEvent): Start | undefined {
  const id = ownString(data?.tool, 'call_id') ?? '';
  if (type !== 'tool.requested' || !isNumbered(toAgentCallId(id))) return undefined;
  return { id, group: `${run} ${toAgentCallId(id)}`, digest: ownString(data, 'args_digest') };
}
