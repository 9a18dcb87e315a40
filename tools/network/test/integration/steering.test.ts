// Pages that answer and stop a real agent, through a real endpoint.
import { type ClientError, connect, type Pending } from '@aepkit/client';
import { createEmitter } from '@aepkit/emitter';
import { webSocketTransport } from '@aepkit/emitter/websocket';
import { expect, it, onTestFinished, vi } from 'vitest';

import { FAST, startEndpoint, token } from './endpoint.js';
import { startProxy } from './proxy.js';

const PATIENT = { timeout: 30_000 };
const accepts = ['control.attention.respond', 'control.cancel', 'control.pause', 'control.resume'];
const endpoint = await startEndpoint();

const outcomeOf = (call: Promise<void>) =>
  call.then(
    () => 'accepted',
    (error: ClientError) => error.code,
  );

/** Starts an agent whose turn waits for an approval, and a tab that shows it. */
async function start() {
  const proxy = await startProxy(endpoint.url);
  const transport = webSocketTransport({ url: proxy.url, token, ...FAST });
  const emitter = createEmitter({ agent: 'job', transport, accepts, onIssue: vi.fn(), ...FAST });
  onTestFinished(async () => void (await emitter.close({ timeoutMs: 0 })));
  const session = await emitter.session();
  const run = session.startRun();
  const decision = session
    .ask({ prompt: 'Refund?', run: run.id })
    .catch((error: unknown) => (error as Error).cause);

  function openTab() {
    const client = connect(endpoint.url, { token });
    onTestFinished(() => client.close());
    const shown: Pending[] = [];
    const onPending = (pending: Pending) => void shown.push(pending);
    client.subscribe({ filter: { session: session.name }, from: 'all', onPending });
    /** Waits until the tab shows this many requests, runs and gone ones. */
    const shows = (...counts: number[]) =>
      expect
        .poll(() => Object.values(shown.at(-1) ?? {}).map((list: []) => list.length), PATIENT)
        .toEqual(counts);
    return { client, shown, shows };
  }
  const tab = openTab();
  await tab.shows(1, 1, 0);
  const request = tab.shown.at(-1)!.requests[0]!;
  return { proxy, emitter, session, run, decision, tab, request, openTab };
}

it('of two tabs that answer at once, one succeeds and the other is told so', async () => {
  const { tab, request, decision, openTab } = await start();
  const wrong = tab.client.respond(request, { option: 'maybe' });
  expect(await outcomeOf(wrong)).toBe('invalid-answer');

  const texts = ['Too much', 'Too late'];
  const outcomes = await Promise.all(
    [tab, openTab()].map(({ client }, index) =>
      outcomeOf(client.respond(request, { option: 'deny', text: texts[index]! })),
    ),
  );
  expect(outcomes.toSorted()).toEqual(['accepted', 'already-answered']);
  expect(await decision).toMatchObject({ text: texts[outcomes.indexOf('accepted')] });
  await tab.shows(0, 1, 0);
});

it('a tab pauses and resumes a session, and stops only its run', async () => {
  const { tab, request, session, run } = await start();
  await tab.client.pause(request);
  await tab.client.resume(request);
  await tab.client.cancel(request);
  expect([run.signal.aborted, session.signal.aborted]).toEqual([true, false]);

  session.end();
  await tab.shows(0, 0, 0);
  expect(await outcomeOf(tab.client.cancel(request))).toBe('already-answered');
});

it('an emitter that closes leaves nothing pending', async () => {
  const { tab, emitter } = await start();
  await emitter.close();
  await tab.shows(0, 0, 0);
});

it('a request whose agent has died shows as gone, until the agent is back', async () => {
  const { tab, request, proxy, openTab } = await start();
  proxy.refuse = () => 'hang';
  proxy.cut();
  const allowed = outcomeOf(tab.client.respond(request, { option: 'allow' }));
  await expect
    .poll(async () => JSON.stringify(await tab.client.roster()))
    .not.toContain(request.session);
  const reloaded = openTab();
  await Promise.all([tab.shows(0, 0, 2), reloaded.shows(0, 0, 2)]);
  expect(await allowed).toBe('agent-gone');
  expect(reloaded.shown.flatMap(({ requests }) => requests)).toEqual([]);

  proxy.refuse = undefined;
  proxy.cut();
  await tab.shows(1, 1, 0);
});
