// Building blocks for Insights. Each section has a heading, a one-line finding and its evidence.
import type { Insights } from '@aepkit/model/api';
import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';

import { useLoad } from '../../data/load.js';
import { type QueryChanges, readQuery, setQuery, withQuery } from '../../lib/route.js';
import { classes } from '../../lib/utils.js';
import { Button } from '../../ui/button.js';
import { Icon } from '../../ui/icon.js';
import * as icons from '../../ui/icons.js';
import { Failure } from '../../ui/states.js';
import { readFilter, ZONE } from '../sessions/filter.js';

const MAX_ROWS = 100;

/** Returns the link to the sessions that a row or bar counts. */
export function sessionsHref(
  { since, until }: Pick<Insights, 'since' | 'until'>,
  query: QueryChanges,
): string {
  const { project, agent, person } = readFilter();
  return withQuery('sessions', { project, agent, person, since: since || null, until, ...query });
}

/**
 * Returns the report to display, which has more rows once expanded, and the "Show more" button.
 *
 * @param hiddenCount how many of the section's rows `data` omits
 */
export function useMoreRows(data: Insights, section: string, hiddenCount: number) {
  const isOpen = hiddenCount > 0 && readQuery(section) === 'all';
  const { project, agent, person } = readFilter();
  const { since, until } = data;
  const input = { project, agent, person, since, until, zone: ZONE, limit: MAX_ROWS };
  const fullReport = useLoad('GET /api/insights', isOpen ? input : undefined);
  const report = isOpen && !fullReport.isStale ? (fullReport.data ?? data) : data;
  const footer = (
    <>
      {isOpen && <Failure what="more rows" {...fullReport} />}
      {hiddenCount > 0 && (
        <Button variant="ghost" onClick={() => setQuery({ [section]: isOpen ? null : 'all' })}>
          {isOpen ? 'Show fewer' : 'Show more'}
        </Button>
      )}
    </>
  );
  return [report, footer] as const;
}

interface SectionProps {
  readonly title: string;
  readonly finding: ComponentChildren;
  readonly control?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function Section({ title, finding, control, children }: SectionProps) {
  const id = useId();
  return (
    <section aria-labelledby={id}>
      <header class="wrap">
        <div>
          <h2 id={id}>{title}</h2>
          <p>{finding}</p>
        </div>
        {control}
      </header>
      {children}
    </section>
  );
}

interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => ComponentChildren;
  /**
   * Omit it for a right-aligned number. `text` is left-aligned, `bar` and `extra` are hidden on
   * phones, and `bar` has no visible title.
   */
  readonly kind?: 'text' | 'bar' | 'extra';
}

interface TableProps<Row> {
  readonly label: string;
  readonly rows: readonly Row[];
  /** The first column is the row header, and holds the link. */
  readonly columns: readonly Column<Row>[];
  readonly href: (row: Row) => string | undefined;
  /** A tooltip for text that may be truncated. */
  readonly title?: (row: Row) => string;
  readonly class?: string;
}

export function Table<Row>(props: TableProps<Row>) {
  const { label, rows, columns, href, title: toTooltip, class: className } = props;
  const [firstColumn, ...otherColumns] = columns;
  return (
    <table class={classes('findings', className)} aria-label={label}>
      <thead>
        <tr>
          {columns.map(({ title, kind }) => (
            <th key={title} scope="col" data-kind={kind}>
              <span class={classes(kind === 'bar' && 'sr-only')}>{title}</span>
            </th>
          ))}
          <td />
        </tr>
      </thead>
      <tbody data-list>
        {rows.map((row, index) => (
          <tr key={index} title={toTooltip?.(row)}>
            <th scope="row">
              <RowLink href={href(row)}>{firstColumn?.cell(row)}</RowLink>
            </th>
            {otherColumns.map(({ title, kind, cell }) => (
              <td key={title} data-kind={kind}>
                {cell(row)}
              </td>
            ))}
            <td>{href(row) && <Icon svg={icons.chevronRight} />}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function RowLink({ href, children }: { href: string | undefined; children: ComponentChildren }) {
  if (href === undefined) return <>{children}</>;
  return (
    <a class="row-link" href={href} data-row>
      {children}
    </a>
  );
}
