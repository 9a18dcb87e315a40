import { formatCount } from '@aepkit/activity';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';

import { send } from '../api.js';
import { Icon } from '../icons.js';
import { LoadError, useAction, useLoad } from '../load.js';
import type { ImportProgress, Transcripts } from '../schemas/index.js';
import { Option, Step } from './parts.js';

const MONTH_MS = 30 * 86_400_000;
const REFRESH_MS = 500;

/** Imports past sessions. An import stores what the settings allow, so it waits for that choice. */
export function Past({ mayStart }: { readonly mayStart: boolean }): VNode {
  const [monthAgo] = useState(Date.now() - MONTH_MS);
  const [wantsAll, setWantsAll] = useState(false);
  const { run, alert } = useAction();
  const progress = useLoad<{ import: ImportProgress | null }>('import', undefined, REFRESH_MS);
  const job = progress.data?.import ?? undefined;
  const isRunning = job?.state === 'running';
  useEffect(() => {
    if (isRunning) void progress.reload();
  }, [job]);
  // The transcripts are counted again after each import.
  const all = useLoad<Transcripts>('transcripts', isRunning || job);
  const latest = useLoad<Transcripts>(`transcripts?since=${monthAgo}`, isRunning || job);
  const [allCount, latestCount] = [countNew(all.data), countNew(latest.data)];
  const change = (method: 'POST' | 'DELETE', body = {}): void => run(() => send(method, 'import', body).then(() => void progress.reload()));
  return (
    <Step title="Bring in the past" text="Your agents keep transcripts of earlier sessions. aepkit only reads them.">
      {all.error === undefined ? <p class="quiet">{summaryOf(all.data)}</p> : <LoadError {...all} />}
      {allCount > 0 && !isRunning && (
        <>
          <div class="list even">
            <Option group="past" title="Last 30 days" hint={formatCount(latestCount, 'transcript')} checked={!wantsAll} onChange={() => setWantsAll(false)} />
            <Option group="past" title="Everything" hint={formatCount(allCount, 'transcript')} checked={wantsAll} onChange={() => setWantsAll(true)} />
          </div>
          <p class="wrap">
            <button class="btn" disabled={!mayStart || (!wantsAll && latestCount === 0)} onClick={() => change('POST', wantsAll ? {} : { since: monthAgo })}>Bring them in</button>
            {!mayStart && <span class="quiet">First choose what to keep.</span>}
          </p>
        </>
      )}
      {isRunning && (
        <p class="wrap apart">
          <progress max={job.files} value={job.filesDone} aria-label="Import" />
          <span>{job.filesDone} of {formatCount(job.files, 'transcript')}</span>
          <button class="say" onClick={() => change('DELETE')}>Stop</button>
        </p>
      )}
      {job !== undefined && !isRunning && <Result of={job} />}
      <LoadError {...progress} />
      {alert}
    </Step>
  );
}

function countNew(found: Transcripts | undefined): number {
  return found?.agents.reduce((sum, { newFiles }) => sum + newFiles, 0) ?? 0;
}

function summaryOf(found: Transcripts | undefined): string {
  if (found === undefined) return 'Looking for earlier sessions …';
  if (found.agents.every(({ files }) => files === 0)) return 'No earlier sessions were found.';
  if (countNew(found) === 0) return 'All earlier sessions are here.';
  const oldest = new Date(Math.min(...found.agents.map(({ since }) => since ?? Date.now())));
  return `${formatCount(countNew(found), 'transcript')} found, the oldest from ${oldest.toLocaleDateString('en', { month: 'long', year: 'numeric' })}.`;
}

function Result({ of: { state, sessions, turns, error } }: { readonly of: ImportProgress }): VNode {
  if (state === 'failed') return <p class="note fail" role="alert">The import failed: {error}</p>;
  return <p class="line"><Icon shape="your-turn" />{formatCount(sessions, 'session')} with {formatCount(turns, 'turn')} came in{state === 'stopped' && ' before you stopped'}</p>;
}
