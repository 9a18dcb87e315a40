// The tab "Changes": the files of a session or turn, and each edit of one file in its order.
import type { ChangedFile, ChangedFiles, Session } from '@aepkit/api';
import { SHELL_EDITS_NOTE } from '@aepkit/api/client';
import { formatCount } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { CopyButton, Tabs } from '../controls.js';
import { DiffCounts } from '../diff.js';
import { visible, withQuery } from '../format.js';
import { type Loaded, LoadError, useLoad } from '../load.js';
import { address, setQuery } from '../route.js';
import { FlowHead, NoText, type Tabbed } from '../session/tabs.js';
import { scroller } from '../session/virtual-list.js';
import { EDITS, PagedEdit } from './edit.js';
import { Commits, EditOrigin, FileChoice, FileTitle } from './parts.js';

const RELOAD_MS = 1000;
const PAGE_EDITS = 20;
const SCOPES = [
  [null, 'Whole session'],
  ['turn', 'This turn'],
] as const;

/** Loads the files of a session or turn, and again when the session changes. */
export function useChangedFiles(
  session: Session,
  query: { turn?: number | undefined; count?: number },
) {
  return useLoad(
    'GET /api/sessions/{sessionId}/files',
    { sessionId: session.sessionId, ...query },
    { revision: session, pauseMs: RELOAD_MS },
  );
}

/** Returns the file that the address names, or else the first one. */
function findChosenFile({ files }: ChangedFiles): ChangedFile | undefined {
  const wanted = address.value.searchParams.get('file');
  return files.find(({ path }) => path === wanted) ?? files[0];
}

function chooseFile(path: string | null): void {
  setQuery({ file: path }, { replace: true });
  scroller().scrollTo(0, 0);
}

/** The left column: files, commits and pull requests. */
export function Files({ changes }: { changes: ChangedFiles | undefined }) {
  if (changes?.textState !== 'shown') return <div class="files" />;
  const { files, total } = changes;
  const chosen = findChosenFile(changes);
  return (
    <nav class="files" aria-label="Files">
      <p class="line">
        <b class="grow">{formatCount(total, 'file')}</b>
        <DiffCounts {...changes} />
      </p>
      <ul>
        {files.map((file) => (
          <li key={file.path}>
            <button data-row aria-current={file === chosen} onClick={() => chooseFile(file.path)}>
              <FileChoice file={file} />
            </button>
          </li>
        ))}
      </ul>
      {total > files.length && (
        <p class="note">These are the first {formatCount(files.length, 'file')}.</p>
      )}
      <Commits {...changes} />
      {changes.mayMissShellEdits && <p class="note">{SHELL_EDITS_NOTE}</p>}
    </nav>
  );
}

interface ChangesProps extends Tabbed {
  readonly sessionId: number;
  /** Number of the only turn. Undefined for the whole session. */
  readonly turn: number | undefined;
  readonly changes: Loaded<ChangedFiles>;
}

/** The middle column: the edits of the chosen file. */
export function Changes({ sessionId, turn, changes, tabs }: ChangesProps) {
  const { data } = changes;
  const isShown = data?.textState === 'shown';
  const file = isShown ? findChosenFile(data) : undefined;
  return (
    <>
      <FlowHead tabs={tabs}>
        {isShown && (
          <Tabs
            label="Changes of"
            choices={SCOPES}
            value={turn === undefined ? null : 'turn'}
            onChoose={(only) => setQuery({ only }, { replace: true })}
          />
        )}
      </FlowHead>
      <LoadError {...changes} />
      {data && <NoText state={data.textState} />}
      {isShown && file === undefined && data.callsPending !== true && (
        <p class="nothing">This {turn === undefined ? 'session' : 'turn'} has edited no file.</p>
      )}
      {isShown && file !== undefined && (
        <>
          <FileHead file={file} files={data.files} />
          <Edits
            key={`${turn} ${file.path}`}
            sessionId={sessionId}
            turn={turn}
            file={file}
            from={0}
          />
        </>
      )}
    </>
  );
}

/** A narrow window has no list of files, so the head has a menu of them. */
function FileHead({ file, files }: { file: ChangedFile; files: readonly ChangedFile[] }) {
  return (
    <div class="file-head line">
      <FileTitle file={file} />
      <div class="file-links line apart push">
        <a class="text-btn" href={withQuery('find', { changed: file.name })}>
          Other sessions
        </a>
        <CopyButton text={file.path ?? ''} label="Copy path" />
      </div>
      <label class="file-menu num push">
        {files.indexOf(file) + 1} of {files.length} ▾
        <select
          aria-label="File"
          value={file.path ?? ''}
          onChange={(event) => chooseFile(event.currentTarget.value)}
        >
          {files.map(({ path, name }) => (
            <option key={path} value={path ?? ''}>
              {visible(name ?? '')}
            </option>
          ))}
        </select>
      </label>
    </div>
  );
}

interface EditsProps extends Pick<ChangesProps, 'sessionId' | 'turn'> {
  readonly file: ChangedFile;
  /** Index of the first edit. */
  readonly from: number;
}

/** One page of the edits of a file, and on request the next one. */
function Edits({ sessionId, turn, file, from }: EditsProps) {
  const [wantsNext, setWantsNext] = useState(false);
  const input = { sessionId, turn, path: file.path ?? '', from, count: PAGE_EDITS };
  const { data, error, reload } = useLoad(EDITS, input, { revision: file.edits });
  if (data === undefined) return <LoadError error={error} reload={reload} />;

  const next = from + data.edits.length;
  return (
    <>
      {data.edits.map((edit) => (
        <section key={edit.number} class="edit">
          <a
            class="edit-head line link"
            href={withQuery(`s/${sessionId}`, { turn: edit.turn, call: edit.call })}
          >
            <EditOrigin edit={edit} />
          </a>
          <PagedEdit sessionId={sessionId} edit={edit} showsOld />
        </section>
      ))}
      {wantsNext && <Edits sessionId={sessionId} turn={turn} file={file} from={next} />}
      {!wantsNext && next < data.total && (
        <button class="more" onClick={() => setWantsNext(true)}>
          {formatCount(data.total - next, 'more edit')}
        </button>
      )}
    </>
  );
}
