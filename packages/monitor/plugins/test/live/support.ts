// The live plugins on a real history. That starts a thread, so prefer `fakes.ts` where it will do.
import { homedir } from 'node:os';

import { fetchAsHook } from '@aepkit/agents/hook-client/testing';
import { redactPlugin } from '@aepkit/endpoint/plugins';
import {
  type Caller,
  type CallOptions,
  startPlugins,
  type TestOptions,
  type TestResponse,
} from '@aepkit/endpoint/testing';
import { type AepEvent, createId } from '@aepkit/envelope';
import { HISTORY, historyStore } from '@aepkit/history/storage';
import type { Plugin } from '@aepkit/plugin';
import { readRecording, type RecordedLine } from '@aepkit/testkit';

import { apiPlugin, browserKeysPlugin, historyApiPlugin } from '../../src/core/index.js';
import { LIVE_PLUGINS, LIVE_SESSIONS } from '../../src/live/index.js';

interface LiveOptions extends Pick<TestOptions, 'sources' | 'logger'> {
  /** Plugins that start first, such as one that provides `PROGRAM`. */
  readonly before?: readonly Plugin[];
  readonly after?: readonly Plugin[];
}

export type Poster = Caller | 'hook';
type PostOptions = Pick<CallOptions, 'headers' | 'signal'> & { readonly as?: Poster | undefined };

export type Live = Awaited<ReturnType<typeof startLive>>;

export async function startLive(
  settings: object = {},
  { before = [], after = [], ...options }: LiveOptions = {},
) {
  const endpoint = await startPlugins(
    [
      ...before,
      apiPlugin,
      browserKeysPlugin,
      historyApiPlugin,
      redactPlugin,
      ...LIVE_PLUGINS,
      ...after,
    ],
    {
      ...options,
      store: historyStore,
      settings: { spool: 'off', 'local-read': 'metadata', ...settings },
    },
  );
  const history = endpoint.service(HISTORY)!;
  // Some tests change the home folder afterwards.
  const home = homedir();

  /** Posts a hook call, by default with the hook key. */
  async function post<Body>(
    agent: string,
    body: unknown,
    { as = 'hook', headers, signal }: PostOptions = {},
  ): Promise<TestResponse<Body>> {
    if (as !== 'hook') return endpoint.call(`POST /hooks/${agent}`, { as, headers, signal, body });
    const isRaw = typeof body === 'string' || body instanceof Uint8Array;
    const response = await fetchAsHook(`${endpoint.url}/hooks/${agent}`, {
      headers: { ...(await endpoint.authorize('owner')), ...headers },
      body: isRaw ? body : JSON.stringify(body),
      signal,
      home,
    });
    const { status } = response;
    const parsed = (await response.json()) as Body;
    return { status, headers: Object.fromEntries(response.headers), body: parsed };
  }

  return {
    ...endpoint,
    post,
    /** Returns the Events in the history. Unlike `events`, these contain no duplicates. */
    stored: (): Promise<AepEvent[]> => Array.fromAsync(history.events(), ({ event }) => event),
    /** Starts a session. `hook` makes its further calls, by default as the same caller. */
    async open(agent = 'claude-code', as: Poster = 'hook', session: string = createId()) {
      const name = { agent, session };
      const hook = <Body>(hookName: string, members: object = {}, more?: PostOptions) =>
        post<Body>(
          agent,
          { session_id: session, hook_event_name: hookName, ...members },
          { as, ...more },
        );
      await hook('SessionStart');
      const summaries = await history.sessions({ session });
      const sessionId = summaries.find((summary) => summary.agent === agent)?.sessionId;
      return {
        name,
        hook,
        /** Its path in the API. */
        path: `/api/sessions/${sessionId}`,
        findLive: () => endpoint.service(LIVE_SESSIONS)?.find(name),
        waitFor: (type: string) =>
          endpoint.waitForEvent((event) => event.session === session && event.type === type),
      };
    },
  };
}

/** Returns the folder with the recorded sessions of an agent. */
export function recordingsOf(agent: string): URL {
  return new URL(`recordings/${agent}/`, import.meta.resolve('@aepkit/adapters/package.json'));
}

/** Returns the recorded hook calls of an agent. */
export function readCalls(agent: string): RecordedLine[] {
  return readRecording(new URL('sessions.jsonl', recordingsOf(agent)));
}
