import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';

import { ApiError, errorText, get } from '../api.js';
import { time } from '../format.js';
import { Icon } from '../icons.js';
import { agentName, connection, now, ordered } from '../live.js';
import { useHour } from '../ribbon.js';
import { Strip } from '../strip.js';
import { type Agent, Agents } from './agents.js';
import { Command, Step } from './parts.js';
import { Past } from './past.js';
import { Keep, Running, type Settings } from './settings.js';

interface State {
  readonly agents: readonly Agent[];
  readonly settings: Settings;
}

/** Connects agents, and asks what to keep. The page opens here until the first session is there. */
export function Setup(): VNode {
  const [state, setState] = useState<State>();
  const [error, setError] = useState<unknown>();
  const { live } = connection.value;
  // Answers can arrive in any order.
  const changeSettings = (settings: Settings): void => setState((known) => known && { ...known, settings });
  const changeAgent = (changed: Agent): void => setState((known) => known && { ...known, agents: known.agents.map((each) => (each.agent === changed.agent ? changed : each)) });
  useEffect(() => {
    const load = (): void => {
      get<State>('setup').then((loaded) => {
        setState(loaded);
        setError(undefined);
      }, setError);
    };
    load();
    // People change things in a terminal meanwhile.
    addEventListener('focus', load);
    return () => removeEventListener('focus', load);
  }, [live]);
  return (
    <main class="setup">
      <header class="hello"><h1>See what your agents do, and who needs you</h1></header>
      {state === undefined && error !== undefined && <NotAllowed error={error} />}
      {state !== undefined && (
        <>
          <Agents agents={state.agents} onChange={changeAgent} />
          <Keep choice={state.settings.capture} onChange={changeSettings} />
          <Past number={3} mayStart={state.settings.capture.origin !== 'default'} />
          <Running number={4} choice={state.settings.autostart} onChange={changeSettings} />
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
    <Step number={1} title="Connect your agents" text={isKeyMissing ? 'This needs a browser with a key, on the machine where aepkit runs.' : errorText(error)}>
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
      <section class="first" aria-live="polite">
        <div class="bar"><p><i class="dot" /><b>Waiting for the first call …</b></p><p class="quiet">Use an agent as always, for example <code>claude</code> in a terminal.</p></div>
        <div class="slot">Your first session appears here.</div>
        <Command text="npx --no aep demo">No agent at hand? This plays a recorded session:</Command>
      </section>
    );
  }
  return (
    <section class="first" aria-live="polite">
      <div class="bar">
        <p><Icon shape="your-turn" /><b>{ordered.value.length === 1 ? 'The first call is here' : 'Your latest session'}</b></p>
        <p class="quiet">{agentName(latest.agent)}, {time(latest.startedAt, now.value)}</p>
        <a class="btn main" href="/">See all sessions</a>
      </div>
      <ul class="strips"><Strip session={latest} /></ul>
    </section>
  );
}
