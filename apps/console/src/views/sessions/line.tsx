// A session on one line.
import type { Session } from '@aepkit/api';
import type { ComponentChildren } from 'preact';

import { minute } from '../../data/live.js';
import { team } from '../../data/senders.js';
import { sessionHref } from '../../shell/route.js';
import { formatClock, formatCost, formatWhen, visible } from '../../ui/format.js';
import { Agent, ProjectLabel } from '../../ui/labels.js';
import { findState, findTone, type State, STATE_NAMES, StateMark } from '../../ui/marks.js';
import { describeCommit, LineCounts, Tests } from '../../ui/work.js';
import type { Selection } from './selection.js';

/** These states need no word beside their mark. */
const ORDINARY: readonly State[] = ['needs-you', 'working', 'done', 'idle'];

interface LineProps {
  readonly session: Session;
  /** The sessions of its list, in order, for selecting a range. */
  readonly among: readonly Session[];
  readonly selection: Selection;
  /** False under the heading of a day, where the time is enough. */
  readonly showsDay: boolean;
  /** Replaces the plain title. */
  readonly children?: ComponentChildren;
}

export function Line({ session, among, selection, showsDay, children }: LineProps) {
  const { sessionId, name, project, worktree, branch, cost, lastAt, sender } = session;
  const state = findState(session);
  const isSelected = selection.has(session);
  const person = team.value?.labelSender(sender);
  const onClick = (click: MouseEvent): void => {
    const isSelecting = click.shiftKey || (selection.sessions.length > 0 && click.detail > 0);
    if (!isSelecting || !selection.isPossible) return;
    click.preventDefault();
    selection.toggle(session, click.shiftKey ? among : undefined);
  };
  return (
    <div class="session-line" data-selected={isSelected || undefined}>
      {isSelected ? (
        <input
          type="checkbox"
          checked
          aria-label={`Select ${visible(name)}`}
          onChange={() => selection.toggle(session)}
        />
      ) : (
        <StateMark state={state} />
      )}
      <div class="what inline">
        <a
          class="title cut"
          href={sessionHref(sessionId)}
          data-row
          onClick={onClick}
          onKeyDown={(event) => selection.onKey(event, session)}
        >
          {children ?? visible(name)}
        </a>
        {!ORDINARY.includes(state) && (
          <span class={`number small ${findTone(state) ?? 'dim'}`}>{STATE_NAMES[state]}</span>
        )}
        {person !== undefined && <span class="tag">{person}</span>}
      </div>
      <span class="in-project">
        <ProjectLabel path={project} />
      </span>
      <span class="branch inline dim">
        <span class="cut">{visible(branch ?? '')}</span>
        {worktree !== project && <span class="tag">worktree</span>}
      </span>
      <span class="tested">
        <Tests {...session} />
      </span>
      <span class="changed">
        <LineCounts {...session} />
      </span>
      <span class="commit small dim">{describeCommit(session)}</span>
      <Agent agent={session.agent} />
      <span class="cost number">{!!cost?.usd && formatCost(cost)}</span>
      <time class="dim">
        {showsDay ? formatWhen(lastAt, minute.value).replace(/,.*/, '') : formatClock(lastAt)}
      </time>
    </div>
  );
}
