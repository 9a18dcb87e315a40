// The view "Settings".
import type { AgentSetup } from '@aepkit/api';
import { useEffect } from 'preact/hooks';

import { aep } from '../aep-command.js';
import { asErrorResponse, errorText } from '../api.js';
import { hasBrowserKey } from '../browser-key.js';
import { CopyButton } from '../controls.js';
import { Icon } from '../drawing.js';
import { formatTime } from '../format.js';
import { agentName, now, ordered } from '../live.js';
import { useLoad } from '../load.js';
import { address, isFirstVisit } from '../route.js';
import { useListener } from '../shortcuts.js';
import { Strip, useHour } from '../strip.js';
import { AddCommand } from './add-command.js';
import { Agents } from './agents.js';
import { ThisBrowser } from './browser.js';
import { CaptureLevel } from './capture.js';
import { Changes } from './changes.js';
import { Guardrails } from './guardrails.js';
import { ImportHistory } from './import-history.js';
import { KeepRunning } from './keep-running.js';
import { Notifications } from './notifications.js';
import { Phone } from './phone.js';
import { OtherPlugins } from './plugins.js';
import { Replies } from './replies.js';
import { Retention } from './retention.js';
import { Step } from './steps.js';
import { loadSettings, settingStates, useSetting } from './values.js';

/** The steps that people look for, with their ids. */
const CONTENTS = [
  ['agents', 'Agents'],
  ['capture', 'What to keep'],
  ['phone', 'Phone'],
  ['notifications', 'Notifications'],
  ['replies', 'Replies'],
  ['guardrails', 'Guardrails'],
  ['running', 'Keep it running'],
  ['history', 'History'],
  ['browser', 'This browser'],
] as const;

/** All settings of the collector. The page opens here until the first session is there. */
export function Setup() {
  const { data: state, error, reload } = useLoad('GET /api/setup', {});
  // If this fails, so has the request above.
  useEffect(() => void loadSettings().catch(() => undefined), [state]);
  // The user may have changed something in a terminal while this window had no focus.
  useListener('focus', ({ target }) => {
    if (target === window) void reload();
  });
  const isLoaded = state !== undefined && settingStates.value !== undefined;
  const { hash } = address.value;
  useEffect(() => document.getElementById(hash.slice(1))?.scrollIntoView(), [isLoaded, hash]);

  return (
    <main class="setup stack">
      <header class="stack">
        <h1>Settings</h1>
        {isLoaded && <Contents />}
      </header>
      {isLoaded && <OwnerSteps agents={state.agents} onChange={reload} />}
      {(isLoaded || error !== undefined) && <ThisBrowser />}
      {state === undefined && error !== undefined && <SetupError error={error} />}
      {state === undefined && error !== undefined && <FirstSession />}
      {isLoaded && <Changes revision={settingStates.value} />}
    </main>
  );
}

function Contents() {
  const canNotify = useSetting('notify-on') !== undefined;
  const steps = CONTENTS.filter(([id]) => canNotify || id !== 'notifications');
  return (
    <nav aria-label="Settings">
      <p class="wrap apart">
        {steps.map(([id, title]) => (
          <a key={id} href={`settings#${id}`} data-replace>
            {title}
          </a>
        ))}
      </p>
    </nav>
  );
}

function OwnerSteps({
  agents,
  onChange,
}: {
  agents: readonly AgentSetup[];
  onChange: () => Promise<void>;
}) {
  const capture = useSetting('capture');
  const canNotify = useSetting('notify-on') !== undefined;
  return (
    <>
      <Agents all={agents} onChange={onChange} />
      {capture && <CaptureLevel choice={capture} />}
      <ImportHistory mayStart={capture?.origin !== 'default'} />
      <FirstSession />
      <Phone />
      {canNotify && <Notifications />}
      <Replies />
      <Guardrails />
      <KeepRunning />
      <Retention />
      <AddCommand />
      <OtherPlugins />
    </>
  );
}

/**
 * Shown if the settings cannot be loaded: to a browser without a key or on another machine, and
 * after any other error.
 */
function SetupError({ error }: { error: unknown }) {
  const status = asErrorResponse(error)?.status;
  const lacksBrowserKey = status === 401 || status === 403;
  if (lacksBrowserKey && hasBrowserKey()) {
    return <p class="note">Change all other settings on the machine where aepkit runs.</p>;
  }
  return (
    <Step
      title="Connect your agents"
      text={
        lacksBrowserKey
          ? 'This needs a browser with a key, on the machine where aepkit runs.'
          : errorText(error)
      }
    >
      <Command text={`${aep.value} setup`}>Set up aepkit in a terminal:</Command>
      {lacksBrowserKey && (
        <Command text={`${aep.value} access pair`}>Or open the address that this prints:</Command>
      )}
    </Step>
  );
}

/** Waits for the first session, and shows it. */
function FirstSession() {
  // Loads the activity of the last hour, which `Strip` shows.
  useHour();
  const latest = ordered.value[0];
  if (latest === undefined) {
    return (
      <section class="stack" aria-live="polite">
        <div class="wrap apart">
          <p class="line">
            <i class="dot" data-tone="live" />
            <b>Waiting for the first call …</b>
          </p>
          <p class="quiet">Use one of your agents as always.</p>
        </div>
        <div class="placeholder nothing">Your first session appears here.</div>
        <Command text={`${aep.value} demo`}>
          No agent at hand? This plays a recorded session:
        </Command>
      </section>
    );
  }
  if (!isFirstVisit.value) return null;
  return (
    <section class="stack" aria-live="polite">
      <div class="wrap apart">
        <p class="line">
          <Icon shape="your-turn" />
          <b>{ordered.value.length === 1 ? 'The first call is here' : 'Your latest session'}</b>
        </p>
        <p class="quiet">
          {agentName(latest.agent)}, {formatTime(latest.startedAt, now.value)}
        </p>
        <a class="btn primary push" href="./">
          See all sessions
        </a>
      </div>
      <ul>
        <Strip session={latest} />
      </ul>
    </section>
  );
}

/** A command to copy. */
function Command({ text, children }: { text: string; children: string }) {
  return (
    <p class="wrap">
      <span class="quiet">{children}</span>
      <code>{text}</code>
      <CopyButton text={text} className="btn small" />
    </p>
  );
}
