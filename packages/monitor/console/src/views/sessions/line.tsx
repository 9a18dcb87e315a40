// A session's row in the history and in search results.
import type { Session } from '@aepkit/model/api';
import type { ComponentChildren } from 'preact';

import { minute } from '../../data/live.js';
import { team } from '../../data/senders.js';
import { formatClock, formatCost, formatWhen, visible } from '../../lib/format.js';
import { sessionHref } from '../../lib/route.js';
import { Icon } from '../../ui/icon.js';
import * as icons from '../../ui/icons.js';
import { Agent, ProjectLabel } from '../../ui/labels.js';
import { getDisplayState, getTone, type State, STATE_NAMES, StateMark } from '../../ui/marks.js';
import { ChangeSize, Tests } from '../../ui/work.js';
import type { Selection } from './selection.js';

/** States that are shown as just an icon, without a label. */
const UNLABELED_STATES: readonly State[] = ['needs-you', 'working', 'done', 'idle', 'ended'];

/** The columns between the title and the time. Each returns false if it has nothing to show. */
const CELLS = {
  'in-project': ({ project }) => project !== null && <ProjectLabel path={project} />,
  branch: ({ branch, worktree, project }) =>
    branch !== null && (
      <>
        <span class="cut">{visible(branch)}</span>
        {worktree !== project && <span class="tag">worktree</span>}
      </>
    ),
  tested: (session) => session.tests !== null && <Tests {...session} />,
  changed: (session) => session.changedFiles > 0 && <ChangeSize {...session} />,
  'by-agent': ({ agent }) => <Agent agent={agent} />,
  cost: ({ cost }) => !!cost?.usd && formatCost(cost),
} satisfies Record<string, (session: Session) => ComponentChildren>;
type Column = keyof typeof CELLS;

/** Returns the columns that have any content. */
export function getVisibleColumns(sessions: readonly Session[]): Column[] {
  return (Object.keys(CELLS) as Column[]).filter((column) =>
    sessions.some((session) => CELLS[column](session) !== false),
  );
}

interface SessionLineProps {
  readonly session: Session;
  /** All sessions in the list, in order, for range selection. */
  readonly siblings: readonly Session[];
  readonly selection: Selection;
  readonly columns: readonly Column[];
  /** False under a day heading, where the time alone is enough. */
  readonly showsDay: boolean;
  /** Replaces the plain title. */
  readonly children?: ComponentChildren;
}

export function SessionLine(props: SessionLineProps) {
  const { session, siblings, selection, columns, showsDay, children } = props;
  const { sessionId, name, lastAt, sender } = session;
  const state = getDisplayState(session);
  const isSelected = selection.has(session);
  const person = team.value?.labelSender(sender);
  const onClick = (click: MouseEvent): void => {
    const isSelecting = click.shiftKey || (selection.sessions.length > 0 && click.detail > 0);
    if (!isSelecting || !selection.isEnabled) return;
    click.preventDefault();
    selection.toggle(session, click.shiftKey ? siblings : undefined);
  };
  return (
    <div class="session-line" data-selected={isSelected || undefined}>
      {isSelected ? (
        <input
          type="checkbox"
          checked
          tabIndex={-1}
          aria-label={`Select ${visible(name)}`}
          onChange={() => selection.toggle(session)}
        />
      ) : (
        <StateMark state={state} />
      )}
      <div class="what inline">
        <a
          class="title row-link cut"
          href={sessionHref(sessionId)}
          data-row
          onClick={onClick}
          onKeyDown={(event) => selection.onKey(event, session)}
        >
          {children ?? visible(name)}
        </a>
        {!UNLABELED_STATES.includes(state) && (
          <span class={`number small ${getTone(state) ?? 'dim'}`}>{STATE_NAMES[state]}</span>
        )}
        {session.pinned && <Icon svg={icons.pin} label="Pinned" class="dim" />}
        {person !== undefined && <span class="tag">{person}</span>}
      </div>
      <div class="facts">
        {columns.map((column) => (
          <span key={column} class={column}>
            {CELLS[column](session)}
          </span>
        ))}
      </div>
      <time class="dim">
        {showsDay ? formatWhen(lastAt, minute.value).replace(/,.*/, '') : formatClock(lastAt)}
      </time>
    </div>
  );
}
