import type { Filter } from '@aepkit/attr-match';
import type { WireEvent } from '@aepkit/envelope';
import type { HistoryReader } from '@aepkit/history';

/** Maximum size of a page in characters. Its last Event can exceed it. */
export const EXPORT_PAGE_CHARS = 1_048_576;
/** Maximum number of Events that are read for one page, including those that do not match. */
export const EXPORT_PAGE_SCAN = 20_000;

/** Selects the Events of a page. */
export interface ExportQuery {
  /** Offset of the last Event that was read. 0 for the first page. */
  readonly after: number;
  /** Offset of the last Event that belongs to the export. */
  readonly through: number;
  readonly filter?: Filter;
  /** Earliest `time`, in milliseconds since 1970. */
  readonly since?: number;
  /** End of the range, exclusive, in milliseconds since 1970. */
  readonly until?: number;
}

/** Page of an export. */
export interface ExportPage {
  /** JSON text of each Event, in the order of the log. */
  readonly texts: readonly string[];
  /** `after` of the next page. Undefined for the last page. */
  readonly next: number | undefined;
}

/**
 * Returns a page of the stored Events, in the order of their commits. If they are imported into an empty history in this order, a replay returns the
 * same result.
 */
export async function exportPage(
  store: Pick<HistoryReader, 'events'>,
  { after, through, filter, since, until }: ExportQuery,
  textOf: (event: WireEvent) => string = ({ json }) => json,
): Promise<ExportPage> {
  const texts: string[] = [];
  let chars = 0;
  let looked = 0;
  const query = { after, ...(since === undefined ? {} : { since }), ...(until === undefined ? {} : { until }) };
  for await (const stored of store.events(query)) {
    if (stored.offset > through) break;
    looked += 1;
    if (filter === undefined || filter.matches(stored.event)) {
      const text = textOf(stored);
      texts.push(text);
      chars += text.length;
    }
    if (stored.offset < through && (chars >= EXPORT_PAGE_CHARS || looked >= EXPORT_PAGE_SCAN)) return { texts, next: stored.offset };
  }
  return { texts, next: undefined };
}
