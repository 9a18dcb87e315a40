import { FilterError, parseFilter } from '@aepkit/attr-match';
import { readJsonl } from '@aepkit/binding-jsonl/reader';
import type { WireEvent } from '@aepkit/envelope';
import { defined } from '@aepkit/envelope/internal';

import { CliError, EXIT } from '../command.js';
import type { Endpoint } from '../endpoint.js';
import { request, withQuery } from '../request.js';

/** Selects the Events to export. */
export interface Wanted {
  /** JSON text of an attr-match filter. */
  readonly filter: string | undefined;
  /** Earliest `time`, in milliseconds since 1970. */
  readonly since: number | undefined;
  /** End of the range, exclusive, in milliseconds since 1970. */
  readonly until: number | undefined;
}

const PAGE_TIMEOUT_MS = 120_000;

/** Yields all Events that the collector has when the first page is requested. Throws CliError if a page is invalid or incomplete. */
export async function* collectorEvents(endpoint: Endpoint, wanted: Wanted, signal: AbortSignal): AsyncGenerator<WireEvent> {
  const invalid = (reason: string): CliError => new CliError(`cannot export ${endpoint.url}: ${reason}. Check --url, and any proxy on the way`);
  let after = 0;
  let through: number | undefined;
  for (;;) {
    const path = withQuery('api/export', { ...wanted, after, through });
    const { status, headers, body } = await request(endpoint, path, { missing: 'has no export', timeoutMs: PAGE_TIMEOUT_MS, signal });
    if (status !== 200 || headers['content-type'] !== 'application/x-ndjson') throw invalid('the answer is not a list of Events');
    through ??= numberOf(headers['aep-through']);
    if (numberOf(headers['aep-through']) !== through) throw invalid('aep-through changes or is missing');
    let count = 0;
    for await (const item of readJsonl([body], { maxLineBytes: Infinity })) {
      if (item.type !== 'event') throw invalid(`the answer has an invalid Event (${item.type === 'bad' ? item.message : item.type})`);
      count += 1;
      yield item.event;
    }
    if (numberOf(headers['aep-count']) !== count) throw invalid('the answer is incomplete');
    if (headers['aep-next'] === undefined) return;
    const next = numberOf(headers['aep-next']);
    // Otherwise a faulty server could send pages for ever.
    if (!(next > after && next <= through)) throw invalid('aep-next does not advance');
    after = next;
  }
}

/** Returns NaN for a missing or invalid header, so that every comparison fails. */
function numberOf(header: unknown): number {
  return /^\d{1,15}$/.test(String(header)) ? Number(header) : NaN;
}

/** Yields all Events of a data folder. A collector can use it at the same time. */
export async function* folderEvents(folder: string, { filter, ...range }: Wanted): AsyncGenerator<WireEvent> {
  const matches = localFilter(filter);
  const { openData } = await import('@aepkit/collector/stored-events');
  const stored = openData(folder);
  try {
    const through = stored.offset();
    for await (const event of stored.events(defined(range))) {
      if (event.offset > through) break;
      if (matches(event)) yield event;
    }
  } finally {
    stored.close();
  }
}

/** Returns a function that checks whether an Event matches a filter. Throws CliError if the filter is invalid. */
export function localFilter(text = '{}'): (wire: WireEvent) => boolean {
  try {
    const filter = parseFilter(text);
    return ({ event }) => filter.matches(event);
  } catch (error) {
    throw error instanceof FilterError ? new CliError(`invalid filter: ${error.message}`, EXIT.usage) : error;
  }
}
