// The live plugins on a real history. That starts a thread, so prefer `fakes.ts` where it will do.
import {
  type Caller,
  type CallOptions,
  startPlugins,
  type TestOptions,
} from '@aepkit/endpoint/testing';
import { type AepEvent, createId } from '@aepkit/envelope';
import type { Plugin } from '@aepkit/plugin';
import { apiPlugin, historyApiPlugin } from '@aepkit/plugin-core';
import { redactPlugin } from '@aepkit/plugin-redact';
import { HISTORY, historyStore } from '@aepkit/storage';
import { readRecording, type RecordedLine } from '@aepkit/testkit';

import { LIVE_PLUGINS, LIVE_SESSIONS } from '../src/index.js';

interface LiveOptions extends Pick<TestOptions, 'sources' | 'log'> {
  /** Plugins that start first, such as one that provides `PROGRAM`. */
  readonly before?: readonly Plugin[];
}

export type Live = Awaited<ReturnType<typeof startLive>>;

export async function startLive(
  settings: object = {},
  { before = [], ...options }: LiveOptions = {},
) {
  const endpoint = await startPlugins(
    [...before, apiPlugin, historyApiPlugin, redactPlugin, ...LIVE_PLUGINS],
    { ...options, store: historyStore, settings: { spool: 'off', ...settings } },
  );
  const history = endpoint.service(HISTORY)!;
  const post = <Body>(agent: string, body: unknown, more?: CallOptions) =>
    endpoint.call<Body>(`POST /hooks/${agent}`, { ...more, body });

  return {
    ...endpoint,
    post,
    /** Returns the Events in the history. Unlike `events`, these contain no duplicates. */
    stored: (): Promise<AepEvent[]> => Array.fromAsync(history.events(), ({ event }) => event),
    /** Starts a session. `hook` makes its further calls, by default as the same caller. */
    async open(agent = 'claude-code', as: Caller = 'owner', session: string = createId()) {
      const name = { agent, session };
      const hook = <Body>(hookName: string, members: object = {}, more?: CallOptions) =>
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
