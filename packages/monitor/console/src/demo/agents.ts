// Plays the sample sessions into the history, and serves the routes that would reach their agents.
import { wireOwnEvent } from '@aepkit/envelope/internal';
import type { MemoryHistory } from '@aepkit/history/memory';
import { type Reply, type ReplyState, ROUTES } from '@aepkit/model/api';
import type { AddRoute } from '@aepkit/model/api/server';
import { RouteError } from '@aepkit/utils/http';

import { MINUTE_MS } from '../lib/format.js';
import { AGENTS, createLimits } from './samples/agents.js';
import { createPastSessions } from './samples/past.js';
import type { Decision, Script } from './samples/script.js';
import { createTodaysSessions } from './samples/today.js';

const TICK_MS = 250;
/** Results that are older than this count as seen. */
const SEEN_MS = 45 * MINUTE_MS;

export async function playAgents(api: AddRoute, history: MemoryHistory): Promise<void> {
  const start = Date.now();
  const scripts = [...createPastSessions(), ...createTodaysSessions()];
  const play = async (): Promise<void> => {
    const dueEvents = scripts.flatMap((script) => script.takeDue(Date.now()));
    await history.append(
      dueEvents.sort((a, b) => a.time.localeCompare(b.time)).map((event) => wireOwnEvent(event)),
    );
  };
  await history.setCheckpoint('seenAt', start - SEEN_MS);
  await play();
  setInterval(() => void play(), TICK_MS);

  // Stop playing deleted sessions, or their next Event would bring them back.
  history.onChange(() => {
    void history.sessions().then((stored) => {
      const names = new Set(stored.map(({ session }) => session));
      for (const script of scripts) if (!names.has(script.session)) script.drop();
    });
  });

  const requireScript = async (sessionId: number): Promise<Script> => {
    const [summary] = await history.sessions({ sessionId });
    const script = scripts.find(({ session }) => session === summary?.session);
    if (script === undefined) throw new RouteError(404, 'unknown-session', 'no such session');
    return script;
  };
  const accepted = { outcome: { type: 'accepted' } } as const;
  const replies = new Map<number, Reply>();

  api(ROUTES['GET /api/agents'], () => ({ agents: AGENTS }));
  api(ROUTES['GET /api/limits'], () => ({ ...createLimits(start), now: Date.now() }));
  api(ROUTES['GET /api/preview'], ({ session }) => ({
    preview: scripts.find((script) => script.session === session)?.preview ?? null,
  }));
  api(ROUTES['POST /api/sessions/{sessionId}/requests/{event}/decision'], async (input) => {
    (await requireScript(input.sessionId)).decide(input.body.decision as unknown as Decision);
    return accepted;
  });
  api(ROUTES['GET /api/sessions/{sessionId}/commands'], () => ({
    stop: 'now' as const,
    pause: false,
  }));
  api(ROUTES['POST /api/sessions/{sessionId}/commands'], async ({ sessionId }) => {
    (await requireScript(sessionId)).stop();
    return accepted;
  });
  api(ROUTES['GET /api/sessions/{sessionId}/replies'], async ({ sessionId }) => {
    const { state, turn } = await requireScript(sessionId);
    const obstacle = OBSTACLES[state];
    const channel = obstacle === null ? ({ when: 'now' } as const) : null;
    return { turn, channel, obstacle, latest: replies.get(sessionId) ?? null };
  });
  api(ROUTES['POST /api/sessions/{sessionId}/replies'], async ({ sessionId, body }) => {
    const { id, text } = body;
    (await requireScript(sessionId))
      .resume()
      .prompt(text)
      .wait(2)
      .done('No model read this, since it’s only a demo. Your own agent would start on it now.');
    const reply = { id, text, state: 'arrived', obstacle: null } as const;
    replies.set(sessionId, reply);
    return reply;
  });
}

const OBSTACLES: Readonly<Record<Script['state'], ReplyState['obstacle']>> = {
  idle: null,
  asking: { code: 'asks-you', message: 'Answer the request first.', isLasting: false },
  working: {
    code: 'no-way',
    message: 'In the demo, you can reply once this turn ends.',
    isLasting: true,
  },
  ended: { code: 'ended', message: 'This session has ended.', isLasting: true },
};
