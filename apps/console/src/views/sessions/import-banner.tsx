// The progress of an import, and how it ended.
import './import-banner.css';

import type { ImportProgress } from '@aepkit/api';
import { describeLeftOut, describeProgress, stageFraction } from '@aepkit/api/import-text';
import { formatCount } from '@aepkit/utils';
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';

import { minute } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { api, isPaired } from '../../data/source.js';
import { useAction } from '../../ui/action.js';
import { Button } from '../../ui/button.js';
import { MINUTE_MS, visible } from '../../ui/format.js';
import * as icons from '../../ui/icons.js';
import { Meter } from '../../ui/marks.js';
import { Banner } from '../../ui/states.js';

const POLL_MS = 500;
/** How long the result of an import stays in view. */
const RESULT_MS = 10 * MINUTE_MS;

/** The start of the import whose result was dismissed. */
const dismissed = signal<number>();

/** Loads the latest import, and polls while it runs. */
export function useImport() {
  const { data, reload } = useLoad('GET /api/import', isPaired() ? {} : undefined, {
    pauseMs: POLL_MS,
  });
  const job = data?.import ?? undefined;
  // Each response is a new object, which triggers the next request.
  useEffect(() => {
    if (job?.state === 'running') void reload();
  }, [job, reload]);
  return { job, reload };
}

export function ImportBanner() {
  return <ImportStatus {...useImport()} />;
}

export function ImportStatus({ job, reload }: ReturnType<typeof useImport>) {
  const { run, alert } = useAction();
  if (job === undefined) return null;
  if (job.state === 'running') {
    const cancel = (
      <Button
        variant="ghost"
        onClick={() => run(() => api.call('DELETE /api/import').then(() => void reload()))}
      >
        Cancel
      </Button>
    );
    return (
      <Banner icon={icons.download} role="group" isActive action={cancel}>
        <div class="import-progress">
          <b>Importing history</b>
          <Meter percent={100 * stageFraction(job)} />
          {alert || describeProgress(job)}
        </div>
      </Banner>
    );
  }

  if (dismissed.value === job.startedAt || minute.value - (job.endedAt ?? Infinity) > RESULT_MS)
    return null;
  const dismiss = (): void => {
    dismissed.value = job.startedAt;
  };
  return (
    <Banner
      icon={job.state === 'failed' ? icons.warning : icons.check}
      action={
        <Button variant="ghost" onClick={dismiss}>
          Dismiss
        </Button>
      }
    >
      <Result job={job} />
    </Banner>
  );
}

function Result({ job }: { job: ImportProgress }) {
  if (job.state === 'failed')
    return <>The import failed: {visible(job.error ?? '')}. aepkit will retry.</>;
  const leftOut = describeLeftOut(job);
  const damaged = job.damagedFiles.length;
  return (
    <>
      <b>Imported {formatCount(job.sessions, 'session')}</b>
      {job.state === 'stopped' && ' before you cancelled'}
      {leftOut.length > 0 && (
        <details class="import-details">
          <summary>
            {damaged > 0 ? `${damaged} couldn’t be read completely` : 'Some parts were left out'}
          </summary>
          {leftOut.map((line) => (
            <p key={line}>{visible(line)}</p>
          ))}
        </details>
      )}
    </>
  );
}
