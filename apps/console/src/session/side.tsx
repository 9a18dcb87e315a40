// The right column beside the conversation, while no call is chosen.
import type { Session, Todo } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';
import type { Signal } from '@preact/signals';

import { useChangedFiles } from '../changes/changes.js';
import { TodoList } from '../conversation/parts.js';
import { DiffCounts } from '../diff.js';
import { visible, withQuery } from '../format.js';

const MAX_FILES = 20;

interface SideProps {
  readonly session: Session;
  /** Number of the turn in view. */
  readonly turn: number | undefined;
  readonly todos: Signal<readonly Todo[]>;
  /** Whether any turn changed a file. The column then stays, so that scrolling changes no width. */
  readonly hasFiles: boolean;
}

/** The latest to-do list, and the files of a turn. A session with neither has no such column. */
export function Side({ session, turn, todos: { value: todos }, hasFiles }: SideProps) {
  if (todos.length === 0 && !hasFiles) return null;
  const done = todos.filter(({ status }) => status === 'completed').length;
  return (
    <aside class="side" aria-label="To do and changes">
      {todos.length > 0 && (
        <section class="log">
          <header class="line">
            <h2>To do</h2>
            <small class="push">
              {done} of {todos.length} done
            </small>
          </header>
          <TodoList todos={todos} />
        </section>
      )}
      {hasFiles && turn !== undefined && <TurnFiles session={session} turn={turn} />}
    </aside>
  );
}

function TurnFiles({ session, turn }: { session: Session; turn: number }) {
  const { data } = useChangedFiles(session, { turn, count: MAX_FILES });
  if (data === undefined) return null;

  const toAddress = (file: string | null): string =>
    withQuery(`s/${session.sessionId}`, { tab: 'changes', only: 'turn', turn, file });
  return (
    <section class="log">
      <header class="line">
        <h2 class="grow">Changed in this turn</h2>
        <DiffCounts {...data} />
      </header>
      <ul>
        {data.files.map((file) => (
          <li key={file.path}>
            <a class="cells link" href={toAddress(file.path)}>
              <code class="cut">{visible(file.name ?? '')}</code>
              <DiffCounts {...file} />
            </a>
          </li>
        ))}
      </ul>
      {data.total === 0 && data.callsPending !== true && <p class="note">No files.</p>}
      {data.total > data.files.length && (
        <p class="note">
          <a href={toAddress(null)}>{formatCount(data.total - data.files.length, 'more file')}</a>
        </p>
      )}
    </section>
  );
}
