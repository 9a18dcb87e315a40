// The step of set-up that imports past sessions from the transcripts of agents.
import type { ImportProgress, Transcripts } from '@aepkit/api';
import {
  describeLeftOut,
  describeProgress,
  describeResult,
  stageFraction,
} from '@aepkit/api/import-text';
import { formatCount } from '@aepkit/utils';
import { useEffect, useState } from 'preact/hooks';

import { api } from '../api.js';
import { Icon } from '../drawing.js';
import { DAY_MS, visible } from '../format.js';
import { LoadError, useAction, useLoad } from '../load.js';
import { Switch } from './fields.js';
import { Option, Step } from './steps.js';

const MONTH_MS = 30 * DAY_MS;
const REFRESH_MS = 500;

/**
 * Imports past sessions. An import stores only what the capture level allows, so `mayStart` is
 * false until that level is chosen.
 */
export function ImportHistory({ mayStart }: { mayStart: boolean }) {
  const [monthAgo] = useState(Date.now() - MONTH_MS);
  const [wantsAll, setWantsAll] = useState(false);
  const { run, alert } = useAction();
  const progress = useLoad('GET /api/import', {}, { pauseMs: REFRESH_MS });
  const job = progress.data?.import ?? undefined;
  const isRunning = job?.state === 'running';
  // Polls until the import ends: each response is a new `job` object, which runs this effect again.
  useEffect(() => {
    if (isRunning) void progress.reload();
  }, [job]);

  // The revision stays `true` during an import, so polling does not count the transcripts again.
  const repetition = { revision: isRunning || job };
  const all = useLoad('GET /api/transcripts', {}, repetition);
  const latest = useLoad('GET /api/transcripts', { since: monthAgo }, repetition);
  const allCount = countNew(all.data);
  const latestCount = countNew(latest.data);

  const start = async (): Promise<void> => {
    await api.call('POST /api/import', { body: wantsAll ? {} : { since: monthAgo } });
    void progress.reload();
  };
  const stop = async (): Promise<void> => {
    await api.call('DELETE /api/import');
    void progress.reload();
  };

  return (
    <Step
      title="Bring in the past"
      text="Your agents keep transcripts of earlier sessions. aepkit only reads them, the newest first."
    >
      {all.error === undefined ? (
        <p class="quiet">{summarize(all.data)}</p>
      ) : (
        <LoadError {...all} />
      )}
      {allCount > 0 && !isRunning && (
        <>
          <div class="list even">
            <Option
              group="past"
              title="Last 30 days"
              hint={formatCount(latestCount, 'transcript')}
              checked={!wantsAll}
              onChange={() => setWantsAll(false)}
            />
            <Option
              group="past"
              title="Everything"
              hint={formatCount(allCount, 'transcript')}
              checked={wantsAll}
              onChange={() => setWantsAll(true)}
            />
          </div>
          <p class="wrap">
            <button
              class="btn"
              disabled={!mayStart || (!wantsAll && latestCount === 0)}
              onClick={() => run(start)}
            >
              Bring them in
            </button>
            {!mayStart && <span class="quiet">First choose what to keep.</span>}
          </p>
        </>
      )}
      {isRunning && (
        <p class="wrap apart">
          <progress value={stageFraction(job)} aria-label="Import" />
          <span class="grow">{describeProgress(job)}</span>
          <button class="text-btn" onClick={() => run(stop)}>
            Stop
          </button>
        </p>
      )}
      {job !== undefined && !isRunning && <ImportResult job={job} />}
      <Switch
        setting="keep-importing"
        title="Keep up"
        hint="after an import, sessions without hooks appear by themselves"
      />
      <LoadError {...progress} />
      {alert}
    </Step>
  );
}

function countNew(found: Transcripts | undefined): number {
  return found?.agents.reduce((sum, { newFiles }) => sum + newFiles, 0) ?? 0;
}

function summarize(found: Transcripts | undefined): string {
  if (found === undefined) return 'Looking for earlier sessions …';
  if (found.agents.every(({ files }) => files === 0)) return 'No earlier sessions were found.';
  if (countNew(found) === 0) return 'All earlier sessions are here.';
  const oldest = new Date(Math.min(...found.agents.map(({ since }) => since ?? Date.now())));
  const month = oldest.toLocaleDateString('en', { month: 'long', year: 'numeric' });
  return `${formatCount(countNew(found), 'transcript')} found, the oldest from ${month}.`;
}

function ImportResult({ job }: { job: ImportProgress }) {
  if (job.state === 'failed') {
    return (
      <p class="note fail" role="alert">
        The import failed: {job.error}. aepkit tries again automatically.
      </p>
    );
  }
  return (
    <>
      <p class="line">
        <Icon shape="your-turn" />
        {describeResult(job)}
        {job.state === 'stopped' && ' You stopped before the end.'}
      </p>
      {describeLeftOut(job).map((line) => (
        <p class="note" key={line}>
          {visible(line)}
        </p>
      ))}
    </>
  );
}
