// The net diff of every file, in one scroll.
import type { ChangedFile, ChangedFiles, Session } from '@aepkit/api';
import { countMissingLines, SHELL_EDITS_NOTE } from '@aepkit/api/client';
import { formatCount } from '@aepkit/utils';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { useLoad } from '../../../data/load.js';
import { address, readNumber, readQuery, sessionHref, setQuery } from '../../../shell/route.js';
import { Button, CopyButton } from '../../../ui/button.js';
import { splitPath, visible } from '../../../ui/format.js';
import { isNarrow } from '../../../ui/hooks.js';
import * as icons from '../../../ui/icons.js';
import { useKeys } from '../../../ui/keys.js';
import { Await, Empty, Failure } from '../../../ui/states.js';
import { LineCounts, Tests } from '../../../ui/work.js';
import { Footer, NoText, RequestLink, type TabProps } from '../shared.js';
import { Commits, FileDiffs, FileTitle } from './parts.js';

const FILES = 'GET /api/sessions/{sessionId}/files';
/** A longer diff starts folded, and so does a lockfile. */
const FOLD_LINES = 400;
const LOCKFILE = /(?:\.lock|[.-]lock\.(?:json|ya?ml)|\.lockb|go\.sum|shrinkwrap\.json)$/;
/** Lines that one click adds, and the most that the route returns. */
const PAGE_LINES = 2000;
const MAX_LINES = 100_000;
const LINE_PX = 20;

export function Changes({ session, files }: TabProps) {
  const { sessionId } = session;
  const turn = readNumber('turn');
  const input = turn === undefined ? undefined : { sessionId, turn, count: 5000 };
  const ofTurn = useLoad(FILES, input, { revision: files.data });
  return (
    <>
      <Await what="changes" loaded={turn === undefined ? files : ofTurn}>
        {(changes) =>
          changes.textState === 'shown' ? (
            <Review {...{ session, changes, turn }} />
          ) : (
            <NoText state={changes.textState} />
          )
        }
      </Await>
      <Footer>
        <RequestLink sessionId={sessionId} />
      </Footer>
    </>
  );
}

interface ReviewProps {
  readonly session: Session;
  readonly changes: ChangedFiles;
  /** Undefined for the whole session. */
  readonly turn: number | undefined;
}

function Review({ session, changes, turn }: ReviewProps) {
  const { files, total, mayMissShellEdits } = changes;
  const { sessionId } = session;
  const scroller = useRef<HTMLDivElement>(null);
  const list = useRef<HTMLDivElement>(null);
  const [current, setCurrent] = useState(0);

  const wanted = files.findIndex(({ name }) => name === readQuery('file'));
  const { searchParams } = address.value;
  useLayoutEffect(() => {
    list.current?.children[wanted]?.scrollIntoView();
    setCurrent(Math.max(0, wanted));
  }, [wanted, searchParams]);
  const onScroll = (): void => {
    const { top = 0, bottom = 0 } = scroller.current?.getBoundingClientRect() ?? {};
    const boxes = [...(list.current?.children ?? [])].map((file) => file.getBoundingClientRect());
    // The last files can't reach the top, so a chosen one stays current while it's in full view.
    const chosen = boxes[wanted];
    const isInView = chosen !== undefined && chosen.top >= top && chosen.bottom <= bottom;
    setCurrent(isInView ? wanted : boxes.findIndex((box) => box.bottom > top + LINE_PX));
  };
  const step = (count: number) => () => {
    const file = files[current + count];
    if (file !== undefined) setQuery({ file: file.name });
  };
  useKeys({ '[': step(-1), ']': step(1) });

  const allChanges = turn !== undefined && (
    <Button onClick={() => setQuery({ turn: null })}>All changes</Button>
  );
  if (total + changes.commits.length + changes.pullRequests.length === 0) {
    const title = turn === undefined ? 'No changes yet' : `No changes in turn ${turn}`;
    return (
      <Empty
        title={session.callsPending ? 'Changes are still being imported' : title}
        action={allChanges}
      >
        {mayMissShellEdits && SHELL_EDITS_NOTE}
      </Empty>
    );
  }
  return (
    <div class="split">
      {!isNarrow.value && <FileList {...{ sessionId, changes, turn, current }} />}
      <div class="pane">
        <div class="changes-bar">
          <b>
            {formatCount(total, 'file')} changed{turn !== undefined && ` in turn ${turn}`}
          </b>
          {allChanges}
          <span class="end">{turn === undefined && <Tests {...session} />}</span>
          {mayMissShellEdits && <p class="dim">{SHELL_EDITS_NOTE}</p>}
        </div>
        <div
          ref={scroller}
          class="scroll"
          role="region"
          aria-label="Diffs"
          tabIndex={0}
          onScroll={onScroll}
        >
          <div ref={list} class="files">
            {files.map((file) => (
              <File key={`${turn} ${file.path}`} {...{ sessionId, turn, file }} />
            ))}
          </div>
          <div class="files">
            {total > files.length && <p class="dim">Showing the first {files.length} files.</p>}
            {isNarrow.value && <Commits {...changes} />}
          </div>
        </div>
      </div>
    </div>
  );
}

interface FileListProps extends Omit<ReviewProps, 'session'> {
  readonly sessionId: number;
  readonly current: number;
}

function FileList({ sessionId, changes, turn, current }: FileListProps) {
  return (
    <nav class="rail file-list" aria-label="Files">
      <h2 class="caption">Files</h2>
      <ul data-list>
        {changes.files.map((file, index) => {
          const { folder, base } = splitPath(file.name ?? '');
          return (
            <li key={file.path}>
              <a
                href={sessionHref(sessionId, { tab: 'changes', turn, file: file.name })}
                aria-current={index === current || undefined}
                data-row
                data-replace
              >
                <span class="cut">
                  {visible(base)} <span class="small dim">{visible(folder.slice(0, -1))}</span>
                </span>
                <LineCounts {...file} />
              </a>
            </li>
          );
        })}
      </ul>
      <Commits {...changes} />
    </nav>
  );
}

interface FileProps {
  readonly sessionId: number;
  readonly turn: number | undefined;
  /** The file, without its hunks. */
  readonly file: ChangedFile;
}

/** Loads its diff when it comes near the viewport. */
function File({ sessionId, turn, file }: FileProps) {
  const { path, name, edits } = file;
  const size = file.linesAdded + file.linesRemoved;
  const [lines, setLines] = useState(
    size > FOLD_LINES || LOCKFILE.test(name ?? '') ? 0 : PAGE_LINES,
  );
  const { box, isNear } = useIsNear();
  const input = isNear && lines > 0 ? { sessionId, turn, path: path ?? '', lines } : undefined;
  const loaded = useLoad(FILES, input, { revision: edits });

  const shown = loaded.data?.files.find((each) => each.path === path);
  const missing = shown?.diffs.reduce((sum, diff) => sum + countMissingLines(diff), 0) ?? 0;
  const showMore = (): void => setLines(Math.min(MAX_LINES, lines + PAGE_LINES));
  return (
    <section ref={box} class="file" aria-label={visible(name ?? '')}>
      <header>
        <FileTitle file={file} />
        <CopyButton text={name ?? ''} icon={icons.copy} class="not-phone">
          Copy path
        </CopyButton>
      </header>
      {shown && <FileDiffs file={shown} />}
      {!shown && lines > 0 && loaded.error === undefined && (
        <div aria-busy="true" style={{ height: `${Math.min(size, lines) * LINE_PX}px` }} />
      )}
      <Failure what="this diff" {...loaded} />
      {(lines === 0 || (missing > 0 && lines < MAX_LINES)) && (
        <Button variant="ghost" onClick={showMore}>
          Show {lines === 0 ? formatCount(size, 'line') : formatCount(missing, 'more line')}
        </Button>
      )}
    </section>
  );
}

function useIsNear() {
  const box = useRef<HTMLElement>(null);
  const [isNear, setNear] = useState(false);
  useEffect(() => {
    const root = box.current?.closest('[role=region]');
    if (!root || box.current === null || isNear) return undefined;
    const observer = new IntersectionObserver(
      (entries) => setNear(entries.some((entry) => entry.isIntersecting)),
      { root, rootMargin: '100% 0px' },
    );
    observer.observe(box.current);
    return () => observer.disconnect();
  }, [isNear]);
  return { box, isNear };
}
