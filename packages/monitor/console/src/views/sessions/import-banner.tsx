// The progress of an import, and how it ended.
import './import-banner.css';

import type { ImportProgress } from '@aepkit/model/api';
import { describeLeftOut, doneFraction } from '@aepkit/model/api/import-text';
import { formatCount } from '@aepkit/utils';
import { signal } from '@preact/signals';

import type { useImport } from '../../data/import.js';
import { minute, offlineReason } from '../../data/live.js';
import { api } from '../../data/source.js';
import { formatAge, formatNumber, joinParts, MINUTE_MS, visible } from '../../lib/format.js';
import { useAction } from '../../ui/action.js';
import { Button } from '../../ui/button.js';
import * as icons from '../../ui/icons.js';
import { Meter } from '../../ui/marks.js';
import { Banner, BannerAction } from '../../ui/states.js';

/** How long the result of an import stays in view. */
const RESULT_MS = 10 * MINUTE_MS;

/** Hide the time estimate until this much is done, since startup time skews it. */
const MIN_FRACTION = 0.05;

/** The start time of the import whose result was dismissed. */
const dismissedStartTime = signal<number>();

export function ImportStatus({ job, reload }: ReturnType<typeof useImport>) {
  const { run, alert } = useAction();
  if (job === undefined) return null;
  if (job.state === 'running') {
    const cancel = (
      <Button
        variant="ghost"
        disabledReason={offlineReason()}
        onClick={() => run(() => api.call('DELETE /api/import').then(() => void reload()))}
      >
        Cancel
      </Button>
    );
    return (
      <Banner icon={icons.download} role="group" isActive action={cancel}>
        <div class="import-progress wrap">
          <b>Importing history</b>
          <Meter percent={100 * doneFraction(job)} />
          {alert || formatProgress(job)}
        </div>
      </Banner>
    );
  }

  const hasExpired = minute.value - (job.endedAt ?? Infinity) > RESULT_MS;
  if (hasExpired || dismissedStartTime.value === job.startedAt) return null;
  const dismiss = (): void => {
    dismissedStartTime.value = job.startedAt;
  };
  return (
    <Banner
      icon={job.state === 'failed' ? icons.warning : icons.check}
      action={<BannerAction label="Dismiss" onClick={dismiss} />}
    >
      <Result job={job} />
    </Banner>
  );
}

/** Returns `812 sessions · newest first · about 40s left · totals are incomplete`. */
function formatProgress(job: ImportProgress): string {
  const { sessions, remainingMs } = job;
  const hasEstimate = remainingMs !== null && doneFraction(job) >= MIN_FRACTION;
  return joinParts([
    sessions > 0 && formatCount(sessions, 'session'),
    'newest first',
    hasEstimate && `about ${formatAge(Math.max(remainingMs, 1000))} left`,
    'totals are incomplete',
  ]);
}

function Result({ job }: { job: ImportProgress }) {
  if (job.state === 'failed') {
    return <>The import failed: {visible(job.error ?? '')}. aepkit will retry.</>;
  }
  const omissions = describeLeftOut(job);
  const damagedCount = job.damagedFiles.length;
  return (
    <div class="import-result">
      <b>
        Imported {formatCount(job.sessions, 'session')}
        {job.state === 'stopped' && ' before you cancelled'}
      </b>
      {omissions.length > 0 && (
        <details>
          <summary>
            {damagedCount > 0
              ? `${formatNumber(damagedCount)} couldn’t be read in full`
              : 'Some parts were left out'}
          </summary>
          {omissions.map((line) => (
            <p key={line}>{visible(line)}</p>
          ))}
        </details>
      )}
    </div>
  );
}
