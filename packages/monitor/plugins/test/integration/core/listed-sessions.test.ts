import { ADAPTERS } from '@aepkit/adapters';
import type { TestEndpoint } from '@aepkit/endpoint/testing';
import { QUIET_AFTER_MS } from '@aepkit/model/activity';
import { buildEvent } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { startHistory } from '../../core/support.js';

async function list(monitor: TestEndpoint, query = ''): Promise<string[]> {
  const { body } = await monitor.call<{ sessions: { session: string }[] }>(
    `GET /api/sessions?${query}`,
  );
  return body.sessions.map(({ session }) => session).sort();
}

it('a coding agent that was only opened and closed is listed only on request', async () => {
  await using monitor = await startHistory();
  const time = new Date().toISOString();
  const write = (session: string, agent: string, ...types: string[]) =>
    ['session.started', ...types].map((type, seq) =>
      buildEvent({ id: `${session}-${seq}`, session, agent, seq, type, time, data: {} }),
    );
  await monitor.emit([
    ...ADAPTERS.flatMap(({ name }) => write(name, name, 'session.ended')),
    ...write('open', 'codex'),
    ...write('program', 'backup', 'session.ended'),
    ...write('used', 'codex', 'tool.requested', 'session.ended'),
  ]);
  expect(await list(monitor)).toEqual(['open', 'program', 'used']);
  expect((await monitor.call('GET /api/facets')).body).toMatchObject({
    agent: [{ sessions: 2 }, { sessions: 1 }],
  });
  expect(await list(monitor, 'prefix=codex')).toEqual(['codex']);
  expect(await list(monitor, 'withEmpty=true')).toHaveLength(ADAPTERS.length + 3);
});

it('an unused session without an end, as from an import, is listed until it goes quiet', async () => {
  await using monitor = await startHistory();
  const start = (session: string, time: number) =>
    buildEvent({
      id: session,
      session,
      agent: 'claude-code',
      type: 'session.started',
      time: new Date(time).toISOString(),
      data: {},
    });
  await monitor.emit([start('copied', Date.now() - QUIET_AFTER_MS), start('new', Date.now())]);
  expect(await list(monitor)).toEqual(['new']);

  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + QUIET_AFTER_MS });
  onTestFinished(() => void vi.useRealTimers());
  expect(await list(monitor)).toEqual([]);
});

it("a closed session that has nothing but a subagent's report isn't listed", async () => {
  await using monitor = await startHistory();
  const common = { session: 'copied', agent: 'claude-code', capture: 'redacted' } as const;
  const data = { text: 'The audit found nothing.', subagent: 'a1' };
  await monitor.emit([
    buildEvent({ ...common, id: 'report', seq: 0, type: 'x.claude-code.message.replied', data }),
    buildEvent({ ...common, id: 'end', seq: 1, type: 'session.ended', data: {} }),
  ]);
  expect(await list(monitor)).toEqual([]);
  expect(await list(monitor, 'withEmpty=true')).toEqual(['copied']);
});

it("a project that is guessed from a worktree's path widens no agent's search", async () => {
  await using monitor = await startHistory();
  const project = '~/conductor/workspaces/shop';
  await monitor.emit(
    ['lima', 'oslo'].map((session) =>
      buildEvent({
        id: session,
        session,
        seq: 0,
        type: 'session.started',
        capture: 'redacted',
        data: { cwd: `${project}/${session}` },
      }),
    ),
  );
  expect(await list(monitor, `project=${project}`)).toEqual(['lima', 'oslo']);
  expect(await list(monitor, `scope=${project}/lima`)).toEqual(['lima']);
  expect(await list(monitor, 'scope=~/shop')).toEqual([]);
});

it.for([
  ['the same agent', 'claude-code', { outcome: 'done', turn: { outcome: 'finished' } }],
  ['another agent', 'codex', { outcome: null, turn: null }],
] as const)("only a move keeps the old session's result: %s", async ([, agent, expected]) => {
  await using monitor = await startHistory();
  const old = { session: 'old', agent: 'claude-code', run: 'r1', data: {} };
  const link = { type: `x.${agent}.session.handoff`, subject: 'old', data: {} };
  await monitor.emit([
    buildEvent({ ...old, id: 'start', seq: 0, type: 'run.started' }),
    buildEvent({ ...old, id: 'end', seq: 1, type: 'run.finished' }),
    buildEvent({ ...link, id: 'link', session: 'new', agent, seq: 0 }),
  ]);
  const { body } = await monitor.call('GET /api/sessions?prefix=new');
  expect(body).toMatchObject({ sessions: [{ turns: 0, ...expected }] });
});
