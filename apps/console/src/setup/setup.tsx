import type { VNode } from 'preact';

import { ApiError, errorText, send } from '../api.js';
import { time } from '../format.js';
import { Icon } from '../icons.js';
import { useListener } from '../keys.js';
import { agentName, now, ordered } from '../live.js';
import { useLoad } from '../load.js';
import { useHour } from '../ribbon.js';
import type { SetupState } from '../schemas/index.js';
import { Strip } from '../strip.js';
import { Agents } from './agents.js';
import { Command, Step } from './parts.js';
import { Past } from './past.js';
import { Keep, Running } from './settings.js';

/** Connects agents, and asks what to keep. The page opens here until the first session is there. */
export function Setup(): VNode {
  const { data: state, error, reload } = useLoad<SetupState>('setup');
  // People change things in a terminal meanwhile.
  useListener('focus', ({ target }) => target === window && void reload());
  const save = (changes: object): Promise<void> => send('PUT', 'setup/settings', changes).then(reload);
  return (
    <main class="setup stack">
      <h1>See what your agents do, and who needs you</h1>
      {state === undefined && error !== undefined && <NotAllowed error={error} />}
      {state !== undefined && (
        <>
          <Agents all={state.agents} onChange={reload} />
          <Keep choice={state.settings.capture} save={save} />
          <Past mayStart={state.settings.capture.origin !== 'default'} />
          <Running choice={state.settings.autostart} save={save} />
        </>
      )}
      <FirstSession />
    </main>
  );
}

/** Shown to a browser without a key, and to a phone. */
function NotAllowed({ error }: { readonly error: unknown }): VNode {
  const isKeyMissing = error instanceof ApiError && (error.status === 401 || error.status === 403);
  return (
    <Step title="Connect your agents" text={isKeyMissing ? 'This needs a browser with a key, on the machine where aepkit runs.' : errorText(error)}>
      <Command text="npx --no aep setup">Set up aepkit in a terminal:</Command>
      {isKeyMissing && <Command text="npx --no aep console">Or open the address that this prints:</Command>}
    </Step>
  );
}

/** Waits for the first session, and shows it. */
function FirstSession(): VNode {
  useHour();
  const latest = ordered.value[0];
  if (latest === undefined) {
    return (
      <section class="stack" aria-live="polite">
        <div class="wrap apart"><p class="line"><i class="dot" data-tone="live" /><b>Waiting for the first call …</b></p><p class="quiet">Use an agent as always, for example <code>claude</code> in a terminal.</p></div>
        <div class="slot nothing">Your first session appears here.</div>
        <Command text="npx --no aep demo">No agent at hand? This plays a recorded session:</Command>
      </section>
    );
  }
  return (
    <section class="stack" aria-live="polite">
      <div class="wrap apart">
        <p class="line"><Icon shape="your-turn" /><b>{ordered.value.length === 1 ? 'The first call is here' : 'Your latest session'}</b></p>
        <p class="quiet">{agentName(latest.agent)}, {time(latest.startedAt, now.value)}</p>
        <a class="btn main push" href="/">See all sessions</a>
      </div>
      <ul><Strip session={latest} /></ul>
    </section>
  );
}
