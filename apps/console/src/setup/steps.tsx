// The steps of set-up that ask for a choice: what to keep, whether aepkit starts automatically, and
// which past to import.
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';

import { send } from '../api.js';
import { Icon } from '../drawing.js';
import { DAY_MS, formatCount, visible } from '../format.js';
import { LoadError, useAction, useLoad } from '../load.js';
import type { Chosen, ImportProgress, Transcripts } from '../schemas/index.js';

/** One step of set-up. */
export function Step({
  title,
  text,
  children,
}: {
  title: string;
  text: string;
  children: ComponentChildren;
}) {
  return (
    <section class="step stack">
      <header class="list">
        <h2>{title}</h2>
        <p class="note">{text}</p>
      </header>
      <div class="stack" role="group" aria-label={title}>
        {children}
      </div>
    </section>
  );
}

interface OptionProps {
  /** Name of a group of radio buttons. Without it, the option is a checkbox. */
  readonly group?: string;
  readonly title: string;
  readonly hint: string;
  readonly checked: boolean;
  readonly onChange: () => void;
  readonly children?: ComponentChildren;
}

/** Something to choose in a step. */
function Option({ group, title, hint, checked, onChange, children }: OptionProps) {
  return (
    <label class="box wrap">
      <input
        type={group === undefined ? 'checkbox' : 'radio'}
        name={group}
        checked={checked}
        onChange={onChange}
      />
      <span class="grow wrap apart">
        <b>{title}</b>
        <span class="note">{hint}</span>
      </span>
      {children}
    </label>
  );
}

interface SettingProps<Key extends keyof Chosen> {
  readonly choice: Chosen[Key];
  /** Saves settings, and loads them again. */
  readonly save: (changes: object) => Promise<void>;
}

const REDACTED_SAMPLE = (
  <>
    curl -H "Authorization: <i class="primary">removed</i>" api.test/refunds
  </>
);
/**
 * Values of the setting `capture`. The value `default` is a level that people can choose. The
 * origin `default` means that nobody has chosen.
 */
const LEVELS = [
  {
    value: 'redacted',
    title: 'Readable, secrets removed',
    hint: 'recommended',
    sample: REDACTED_SAMPLE,
  },
  {
    value: 'default',
    title: 'Names and numbers only',
    hint: 'questions for you stay readable',
    sample: null,
  },
] as const;

/** Asks what to keep. Nothing readable is stored before a click. */
export function CaptureLevel({ choice, save }: SettingProps<'capture'>) {
  const isChosen = choice.origin !== 'default';
  const [picked, setPicked] = useState<string>();
  const { run, isBusy, alert } = useAction();
  const shown = picked ?? (isChosen ? choice.value : LEVELS[0].value);
  // Afterwards the page shows the level in force, also if saving has failed.
  const keep = (capture: string): void =>
    run(() => save({ capture }).finally(() => setPicked(undefined)));
  const pick = (value: string): void => {
    setPicked(value);
    // The first choice is saved by the button below: a click on the preselected level would not
    // call `onChange`.
    if (isChosen) keep(value);
  };
  return (
    <Step
      title="What to keep"
      text="Keys, tokens and passwords are removed before anything is written. You can change this later."
    >
      <div class="list" aria-busy={isBusy}>
        {LEVELS.map(({ value, title, hint, sample }) => (
          <Option
            key={value}
            group="keep"
            title={title}
            hint={hint}
            checked={shown === value}
            onChange={() => pick(value)}
          >
            <span class="sample well line">
              <code class="grow">Bash {sample}</code>
              <span class="num">0.8 s</span>
            </span>
          </Option>
        ))}
      </div>
      {!isChosen && (
        <p class="wrap">
          <button class="btn primary" onClick={() => keep(shown)}>
            Confirm this choice
          </button>
          <span class="quiet">Until you choose, aepkit keeps names and numbers only.</span>
        </p>
      )}
      {!LEVELS.some(({ value }) => value === shown) && (
        <p class="note">
          Your settings say <code>capture = "{visible(shown)}"</code>.
        </p>
      )}
      {alert}
    </Step>
  );
}

/** Asks whether hooks start the collector. */
export function Autostart({ choice: { value }, save }: SettingProps<'autostart'>) {
  const { run, alert } = useAction();
  const toggle = (): void => run(() => save({ autostart: !value }));
  return (
    <Step title="Keep it running" text="If aepkit does not run, what your agents do waits on disk.">
      <Option
        title="Start aepkit with your agents"
        hint="in the background, never in CI"
        checked={value}
        onChange={toggle}
      />
      {alert}
    </Step>
  );
}

const MONTH_MS = 30 * DAY_MS;
const REFRESH_MS = 500;

/**
 * Imports past sessions. An import stores only what the capture level allows, so `mayStart` is
 * false until that level is chosen.
 */
export function ImportPast({ mayStart }: { mayStart: boolean }) {
  const [monthAgo] = useState(Date.now() - MONTH_MS);
  const [wantsAll, setWantsAll] = useState(false);
  const { run, alert } = useAction();
  const progress = useLoad<{ import: ImportProgress | null }>('import', undefined, REFRESH_MS);
  const job = progress.data?.import ?? undefined;
  const isRunning = job?.state === 'running';
  // Polls until the import ends: each response is a new `job` object, which runs this effect again.
  useEffect(() => {
    if (isRunning) void progress.reload();
  }, [job]);
  // `useLoad` loads again when its second argument changes. It stays `true` during an import, so
  // polling does not count the transcripts again.
  const all = useLoad<Transcripts>('transcripts', isRunning || job);
  const latest = useLoad<Transcripts>(`transcripts?since=${monthAgo}`, isRunning || job);
  const [allCount, latestCount] = [countNew(all.data), countNew(latest.data)];
  const change = (method: 'POST' | 'DELETE', body = {}): void =>
    run(() => send(method, 'import', body).then(() => void progress.reload()));
  const start = (): void => change('POST', wantsAll ? {} : { since: monthAgo });
  return (
    <Step
      title="Bring in the past"
      text="Your agents keep transcripts of earlier sessions. aepkit only reads them."
    >
      {all.error === undefined ? (
        <p class="quiet">{summaryOf(all.data)}</p>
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
              onClick={start}
            >
              Bring them in
            </button>
            {!mayStart && <span class="quiet">First choose what to keep.</span>}
          </p>
        </>
      )}
      {isRunning && (
        <p class="wrap apart">
          <progress max={job.files} value={job.filesDone} aria-label="Import" />
          <span>
            {job.filesDone} of {formatCount(job.files, 'transcript')}
          </span>
          <button class="text-btn" onClick={() => change('DELETE')}>
            Stop
          </button>
        </p>
      )}
      {job !== undefined && !isRunning && <ImportResult job={job} />}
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

function ImportResult({ job: { state, sessions, turns, error } }: { job: ImportProgress }) {
  if (state === 'failed') {
    return (
      <p class="note fail" role="alert">
        The import failed: {error}
      </p>
    );
  }
  const imported = `${formatCount(sessions, 'session')} with ${formatCount(turns, 'turn')}`;
  return (
    <p class="line">
      <Icon shape="your-turn" />
      {imported} came in{state === 'stopped' && ' before you stopped'}
    </p>
  );
}
