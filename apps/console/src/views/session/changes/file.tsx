// A single file in the Changes tab.
import type { ChangedFile } from '@aepkit/api';
import { countMissingLines } from '@aepkit/api/client';
import { formatCount } from '@aepkit/utils';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';

import { FileDiffs, FileTitle, toLines } from '../../../content/changes.js';
import { useResource } from '../../../data/load.js';
import { api } from '../../../data/source.js';
import { visible } from '../../../lib/format.js';
import { sum } from '../../../lib/utils.js';
import { Button, CopyButton } from '../../../ui/button.js';
import * as icons from '../../../ui/icons.js';
import { Failure } from '../../../ui/states.js';
import { findPlace } from './comment.js';
import { CommentBox, CommentedDiff } from './commenting.js';
import type { OpenDraft } from './draft.js';

/** Longer diffs start out collapsed, as do lockfiles. */
const FOLD_LINES = 400;
const LOCKFILE = /(?:\.lock|[.-]lock\.(?:json|ya?ml)|\.lockb|go\.sum|shrinkwrap\.json)$/;
/** How many lines each click loads, and the route's maximum. */
const PAGE_LINES = 2000;
const MAX_LINES = 100_000;
export const LINE_PX = 20;

/** The edits that a view covers, as parameters of the files route. */
export interface Scope {
  readonly sessionId: number;
  readonly turn: number | undefined;
  readonly after: string | undefined;
}

interface FileProps {
  readonly scope: Scope;
  /** The last edit that the list of files includes. */
  readonly until: string | undefined;
  /** The file, without its hunks. */
  readonly file: ChangedFile;
  readonly review: OpenDraft;
}

/** Loads a file's diff when it comes near the viewport, unless it's folded. */
function useDiffs({ scope, until, file }: FileProps, hasComments: boolean) {
  const size = file.linesAdded + file.linesRemoved;
  const isFolded = !hasComments && (size > FOLD_LINES || LOCKFILE.test(file.name ?? ''));
  const [count, setCount] = useState(isFolded ? 0 : PAGE_LINES);
  const { box, isNear } = useIsNear();
  const input = { ...scope, path: file.path ?? '', lines: count };
  // `until` is left out of the key, or editing one file would reload all of them.
  const loaded = useResource(
    isNear && count > 0 ? JSON.stringify(input) : undefined,
    () => api.call('GET /api/sessions/{sessionId}/files', { ...input, until }),
    { revision: `${file.edits} ${size}` },
  );
  const shown = loaded.data?.files.find(({ path }) => path === file.path);
  const diffs = useMemo(() => shown?.diffs.map(toLines) ?? [], [shown]);
  const showMore = (): void => setCount(Math.min(MAX_LINES, count + PAGE_LINES));
  return { box, size, count, loaded, shown, diffs, showMore };
}

export function File(props: FileProps) {
  const { file, review } = props;
  const name = file.name ?? '';
  const comments = review.draft.comments.filter((comment) => comment.file === name);
  const { box, size, count, loaded, shown, diffs, showMore } = useDiffs(props, comments.length > 0);
  const found = comments.map((comment) => ({ comment, place: findPlace(comment, diffs) }));
  const isLoading = !shown && count > 0 && loaded.error === undefined;
  const missing = sum(shown?.diffs.map(countMissingLines) ?? []);
  const renderDiff = (part: number) => (
    <CommentedDiff
      review={review}
      part={part}
      file={name}
      lines={diffs[part] ?? []}
      comments={found.flatMap(({ comment, place }) =>
        place?.part === part ? { comment, place } : [],
      )}
    />
  );
  return (
    <section ref={box} class="file" aria-label={visible(name)}>
      <header>
        <FileTitle file={file} />
        <CopyButton text={name} icon={icons.copy} class="not-phone">
          Copy path
        </CopyButton>
      </header>
      {isLoading ? (
        <div aria-busy="true" style={{ height: `${Math.min(size, count) * LINE_PX}px` }} />
      ) : (
        found.map(
          ({ comment, place }) =>
            !place && <CommentBox key={comment.id} review={review} comment={comment} />,
        )
      )}
      {shown && <FileDiffs file={shown} renderDiff={renderDiff} />}
      <Failure what="this diff" {...loaded} />
      {(count === 0 || (missing > 0 && count < MAX_LINES)) && (
        <Button variant="ghost" onClick={showMore}>
          Show {count === 0 ? formatCount(size, 'line') : formatCount(missing, 'more line')}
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
