import type { ChangedFile } from '@aepkit/model/api';
import { countMissingLines } from '@aepkit/model/api/client';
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
import { locateQuote } from './comment.js';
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
  const size = (file.linesAdded ?? 0) + (file.linesRemoved ?? 0);
  const isFolded = !hasComments && (size > FOLD_LINES || LOCKFILE.test(file.name ?? ''));
  const [lineLimit, setLineLimit] = useState(isFolded ? 0 : PAGE_LINES);
  const { ref, isNear } = useNearViewport();
  const input = { ...scope, path: file.path ?? '', lines: lineLimit };
  // `until` is left out of the key, or editing one file would reload all of them.
  const loaded = useResource(
    isNear && lineLimit > 0 ? JSON.stringify(input) : undefined,
    () => api.call('GET /api/sessions/{sessionId}/files', { ...input, until }),
    { revision: `${file.edits} ${size}` },
  );
  const loadedFile = loaded.data?.files.find(({ path }) => path === file.path);
  const diffs = useMemo(() => loadedFile?.diffs.map(toLines) ?? [], [loadedFile]);
  const showMore = (): void => setLineLimit(Math.min(MAX_LINES, lineLimit + PAGE_LINES));
  return { ref, size, lineLimit, loaded, loadedFile, diffs, showMore };
}

export function FileSection(props: FileProps) {
  const { file, review } = props;
  const name = file.name ?? '';
  const comments = review.draft.comments.filter((comment) => comment.file === name);
  const hasComments = comments.length > 0;
  const { ref, size, lineLimit, loaded, loadedFile, diffs, showMore } = useDiffs(
    props,
    hasComments,
  );
  const anchors = comments.map((comment) => ({ comment, range: locateQuote(comment, diffs) }));
  const isLoading = !loadedFile && lineLimit > 0 && loaded.error === undefined;
  const missingLines = sum(loadedFile?.diffs.map(countMissingLines) ?? []);
  const foldedLines = size === 0 ? 'the diff' : formatCount(size, 'line');
  const renderDiff = (part: number) => (
    <CommentedDiff
      review={review}
      part={part}
      file={name}
      lines={diffs[part] ?? []}
      comments={anchors.flatMap(({ comment, range }) =>
        range?.part === part ? { comment, range } : [],
      )}
    />
  );
  return (
    <section ref={ref} class="file" aria-label={visible(name)}>
      <header>
        <FileTitle file={file} />
        <CopyButton text={name} icon={icons.copy} class="not-phone">
          Copy path
        </CopyButton>
      </header>
      {isLoading ? (
        <div aria-busy="true" style={{ height: `${Math.min(size, lineLimit) * LINE_PX}px` }} />
      ) : (
        anchors.map(
          ({ comment, range }) =>
            !range && <CommentBox key={comment.id} review={review} comment={comment} />,
        )
      )}
      {loadedFile && <FileDiffs file={loadedFile} renderDiff={renderDiff} />}
      <Failure what="this diff" {...loaded} />
      {(lineLimit === 0 || (missingLines > 0 && lineLimit < MAX_LINES)) && (
        <Button variant="ghost" onClick={showMore}>
          Show {lineLimit === 0 ? foldedLines : formatCount(missingLines, 'more line')}
        </Button>
      )}
    </section>
  );
}

function useNearViewport() {
  const ref = useRef<HTMLElement>(null);
  const [isNear, setNear] = useState(false);
  useEffect(() => {
    const root = ref.current?.closest('[role=region]');
    if (!root || ref.current === null || isNear) return undefined;
    const observer = new IntersectionObserver(
      (entries) => setNear(entries.some((entry) => entry.isIntersecting)),
      { root, rootMargin: '100% 0px' },
    );
    observer.observe(ref.current);
    return () => observer.disconnect();
  }, [isNear]);
  return { ref, isNear };
}
