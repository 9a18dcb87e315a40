import { FilterError, parseFilter } from '@aepkit/attr-match';
import { JsonlReader } from '@aepkit/binding-jsonl/reader';
import type { WireEvent } from '@aepkit/envelope';

import { CliError, EXIT } from '../command.js';
import { causeOf, type Endpoint, notReached, responseError } from '../endpoint.js';

/** Selects the Events to export. */
export interface Wanted {
  /** JSON text of an attr-match filter. */
  readonly filter: string | undefined;
  /** Earliest `time`, in milliseconds since 1970. */
  readonly since: number | undefined;
  /** End of the range, exclusive, in milliseconds since 1970. */
  readonly until: number | undefined;
}

/** Events in the order of the log, in pages of bounded size. */
export type Pages = AsyncGenerator<readonly WireEvent[], void, void>;

/** Maximum size of a page in bytes. Pages are much smaller, unless an Event has the maximum size. */
const MAX_PAGE_BYTES = 83_886_080;
const PAGE_TIMEOUT_MS = 120_000;

/** Yields all Events that the collector has when the first page is requested. Throws CliError if a page is invalid or incomplete. */
export async function* collectorPages(endpoint: Endpoint, { filter, since, until }: Wanted, signal: AbortSignal): Pages {
  let after = 0;
  let through: number | undefined;
  for (;;) {
    const url = new URL('api/export', endpoint.url);
    for (const [name, value] of Object.entries({ filter, since, until, after, through })) if (value !== undefined) url.searchParams.set(name, String(value));
    const { headers, events } = await fetchPage(endpoint, url, signal);
    const bound = offsetOf(endpoint, headers, 'aep-through');
    if (bound === undefined || (through !== undefined && bound !== through)) throw unexpected(endpoint, 'aep-through changes or is missing');
    through = bound;
    yield events;
    const next = offsetOf(endpoint, headers, 'aep-next');
    if (next === undefined) return;
    // Otherwise a faulty server could send pages for ever.
    if (next <= after || next > through) throw unexpected(endpoint, 'aep-next does not advance');
    after = next;
  }
}

async function fetchPage(endpoint: Endpoint, url: URL, signal: AbortSignal): Promise<{ headers: Headers; events: readonly WireEvent[] }> {
  let response: Response;
  try {
    response = await fetch(url, {
      redirect: 'error',
      headers: { accept: 'application/x-ndjson', ...(endpoint.token === undefined ? {} : { authorization: `Bearer ${endpoint.token}` }) },
      signal: AbortSignal.any([signal, AbortSignal.timeout(PAGE_TIMEOUT_MS)]),
    });
  } catch (error) {
    throw new CliError(notReached(endpoint.url, causeOf(error)));
  }
  if (response.status === 404) throw new CliError(`${endpoint.url} has no export: it is not a collector, or an older version`);
  if (!response.ok) throw await responseError(endpoint, response);
  if (response.status !== 200 || response.headers.get('content-type') !== 'application/x-ndjson') throw unexpected(endpoint, 'the answer is not a list of Events');
  const events = await readPage(endpoint, response);
  if (response.headers.get('aep-count') !== String(events.length)) throw unexpected(endpoint, 'the answer is incomplete');
  return { headers: response.headers, events };
}

async function readPage(endpoint: Endpoint, response: Response): Promise<readonly WireEvent[]> {
  const reader = new JsonlReader({ maxLineBytes: Infinity });
  const events: WireEvent[] = [];
  let bytes = 0;
  try {
    for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>) {
      bytes += chunk.length;
      if (bytes > MAX_PAGE_BYTES) throw unexpected(endpoint, 'the answer is too long');
      for (const item of reader.push(chunk)) {
        if (item.type !== 'event') throw unexpected(endpoint, `the answer has an invalid Event (${item.type === 'bad' ? item.message : item.type})`);
        events.push(item.event);
      }
    }
  } catch (error) {
    if (error instanceof CliError) throw error;
    throw new CliError(`the connection to ${endpoint.url} broke: ${causeOf(error)}`);
  }
  if (reader.tail() !== undefined) throw unexpected(endpoint, 'the answer is incomplete');
  return events;
}

function offsetOf(endpoint: Endpoint, headers: Headers, name: string): number | undefined {
  const text = headers.get(name);
  if (text === null) return undefined;
  const offset = /^\d{1,16}$/.test(text) ? Number(text) : NaN;
  if (!Number.isSafeInteger(offset)) throw unexpected(endpoint, `${name} must be an offset`);
  return offset;
}

function unexpected({ url }: Endpoint, what: string): CliError {
  return new CliError(`${url} cannot be exported: ${what}`);
}

/** Size of a page in characters. */
const PAGE_CHARS = 1_048_576;

/** Yields all Events of a data folder. A collector can use it at the same time. */
export async function* storedPages(folder: string, { filter, since, until }: Wanted): Pages {
  const matches = localFilter(filter);
  const { openData } = await import('@aepkit/collector/stored-events');
  const stored = openData(folder);
  try {
    const through = stored.offset();
    let page: WireEvent[] = [];
    let chars = 0;
    const range = { ...(since === undefined ? {} : { since }), ...(until === undefined ? {} : { until }) };
    for await (const event of stored.events(range)) {
      if (event.offset > through) break;
      if (!matches(event)) continue;
      page.push(event);
      chars += event.json.length;
      if (chars < PAGE_CHARS) continue;
      yield page;
      page = [];
      chars = 0;
    }
    yield page;
  } finally {
    stored.close();
  }
}

/** Returns a function that checks whether an Event matches a filter. Throws CliError if the filter is invalid. */
export function localFilter(text: string | undefined): (wire: WireEvent) => boolean {
  if (text === undefined) return () => true;
  try {
    const filter = parseFilter(text);
    return ({ event }) => filter.matches(event);
  } catch (error) {
    if (error instanceof FilterError) throw new CliError(`invalid filter: ${error.message}`, EXIT.usage);
    throw error;
  }
}
