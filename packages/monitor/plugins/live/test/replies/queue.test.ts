import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished } from 'vitest';

import type { ObstacleCode } from '../../src/replies/obstacles.js';
import { type Entry, type NewReply, ReplyQueue } from '../../src/replies/queue.js';
import type { SessionState } from '../../src/replies/sessions.js';

type Turn = SessionState['recentTurns'][number];

/** An agent in its first turn, and a queue for it. A test changes `world`, and lets time pass. */
function createStage() {
  const clock = fakeClock();
  const world = {
    isOn: true,
    revoked: '',
    storesText: true,
    isDiskFull: false,
    wasStopped: false,
    turns: [{ number: 1, outcome: 'working', prompt: 'Start' }] as Turn[],
    obstacle: undefined as ObstacleCode | undefined,
    channel: 'prompt' as 'prompt' | 'note' | 'draft',
    file: [] as readonly Entry[],
    sent: [] as string[],
  };
  const ignore = (): void => undefined;
  const start = (): ReplyQueue => {
    const started = new ReplyQueue(
      {
        isOn: () => world.isOn,
        mayReply: ({ name }) => name !== world.revoked,
        readSession: () =>
          Promise.resolve({
            name: { agent: 'a', session: 's' },
            title: 'Agent',
            replies: {},
            turn: world.turns.length,
            recentTurns: world.turns,
            isWorking: world.turns.at(-1)?.outcome === 'working',
            isInterrupted: world.turns.at(-1)?.outcome === 'cancelled',
            wasStopped: world.wasStopped,
            obstacle: world.obstacle,
          }),
        findChannel(_session, promised) {
          const kind = world.channel;
          if (kind === 'draft' || (promised ?? kind) !== kind) return Promise.resolve('draft');
          const send = (text: string) => Promise.resolve(world.sent.push(text) > 0);
          return Promise.resolve({ kind, commands: /^!/, send });
        },
        lowerPrompt: (_name, text) =>
          world.storesText ? text.replace('hunter2', '[REDACTED]') : undefined,
        save(entries) {
          if (world.isDiskFull) return Promise.reject(new Error('no space'));
          world.file = entries;
          return Promise.resolve();
        },
        log: { info: ignore, warn: ignore, error: ignore, debug: ignore },
      },
      world.file,
    );
    started.start();
    onTestFinished(() => started.close());
    return started;
  };

  const stage = {
    world,
    queue: start(),
    pass: (ms = 1000) => clock.advance(ms),
    add: (text: string, more: Partial<NewReply> = {}) =>
      stage.queue.add(1, {
        id: text,
        text,
        kind: 'prompt',
        turn: 1,
        after: null,
        author: { name: 'owner' },
        ...more,
      }),
    latest: async () => (await stage.queue.read(1)).latest,
    endTurn(outcome: Turn['outcome'] = 'finished') {
      world.turns = [{ number: 1, outcome, prompt: 'Start' }];
    },
    startTurn(prompt: string | null) {
      world.turns.push({ number: world.turns.length + 1, outcome: 'working', prompt });
    },
    /** The next queue gets the file as it is now, as after a crash. */
    async crash() {
      const { file } = world;
      await stage.queue.close();
      world.file = file;
      stage.queue = start();
    },
  };
  return stage;
}

it('queued replies wait for the turn, also while it asks, and become one prompt', async () => {
  const { world, add, pass, endTurn } = createStage();
  await add('First');
  await add('Second', { after: 'First' });
  world.obstacle = 'asks-you';
  await expect(add('Third', { after: 'Second' })).rejects.toMatchObject({ code: 'asks-you' });
  await pass(60_000);
  expect(world.sent).toEqual([]);
  world.obstacle = undefined;
  endTurn();
  await pass();
  expect(world.sent).toEqual(['First\n\nSecond']);
});

it('a reply has arrived only when a turn starts with it, and is never sent again', async () => {
  const { world, add, pass, latest, endTurn, startTurn } = createStage();
  endTurn();
  await add('Go on');
  await pass();
  startTurn('Typed in the terminal');
  expect(await latest()).toMatchObject({ state: 'sending' });
  await pass(31_000);
  expect(await latest()).toMatchObject({ state: 'unconfirmed' });
  startTurn('Go  on ');
  expect(await latest()).toMatchObject({ state: 'arrived', text: null });
  expect(world.sent).toEqual(['Go on']);
});

it('a repeated request acts once, also after its reply was taken back', async () => {
  const { world, queue, add, pass, endTurn } = createStage();
  await Promise.all([add('Go on'), add('Go on')]);
  expect(await queue.takeBack(1, 'Go on')).toBe('Go on');
  expect(await add('Go on')).toMatchObject({ state: 'taken-back' });
  endTurn();
  await pass();
  expect(world.sent).toEqual([]);
});

it('the queue rejects the second of two people, and does not give a sent reply back', async () => {
  const { world, queue, add, pass, endTurn } = createStage();
  endTurn();
  const results = await Promise.allSettled([add('Yes'), add('No')]);
  expect(results).toMatchObject([{ status: 'fulfilled' }, { reason: { code: 'changed' } }]);
  await pass();
  await expect(queue.takeBack(1, 'Yes')).rejects.toMatchObject({ code: 'changed' });
  await expect(add('No', { after: 'Yes' })).rejects.toMatchObject({ code: 'sending' });
  expect(world.sent).toEqual(['Yes']);
});

it.each([{ turn: 0 }, { kind: 'note' }] as const)(
  'a reply is rejected if its author has seen %o',
  async (seen) => {
    await expect(createStage().add('Go on', seen)).rejects.toMatchObject({ code: 'changed' });
  },
);

it.each([' \n', 'a\x1b[201~', 'a\rb', 'a\0', 'a\u009b', '\ud800', ' !rm', 'x'.repeat(10_001)])(
  'the text number %# is rejected',
  async (text) => {
    await expect(createStage().add(text)).rejects.toMatchObject({ code: 'invalid-reply' });
  },
);

type Change = (stage: ReturnType<typeof createStage>) => unknown;

it.each<[when: string, code: ObstacleCode, change: Change]>([
  ['its turn fails', 'turn-ended', ({ endTurn }) => endTurn('failed')],
  ['Stop comes too late', 'turn-ended', ({ world }) => Object.assign(world, { wasStopped: true })],
  ['another turn starts first', 'overtaken', ({ startTurn }) => startTurn('Other')],
  ['the session ends', 'ended', ({ world }) => Object.assign(world, { obstacle: 'ended' })],
  ['replies go off', 'replies-off', ({ world }) => Object.assign(world, { isOn: false })],
  ['only a note is possible', 'draft', ({ world }) => Object.assign(world, { channel: 'note' })],
  ['the disk is full', 'not-taken', ({ world }) => Object.assign(world, { isDiskFull: true })],
])('a queued prompt returns to its author if %s', async (_when, code, change) => {
  const stage = createStage();
  await stage.add('Go on');
  await stage.pass();
  stage.endTurn();
  change(stage);
  await stage.pass(20_000);
  expect(await stage.latest()).toMatchObject({
    state: 'not-sent',
    text: 'Go on',
    obstacle: { code },
  });
  expect(stage.world.sent).toEqual([]);
});

it('a queued reply is dropped if one of its authors is revoked, also after a crash', async () => {
  const stage = createStage();
  await stage.add('Delete all', { author: { name: 'thief' } });
  await stage.add('Run the tests', { after: 'Delete all' });
  await stage.crash();
  stage.world.revoked = 'thief';
  stage.endTurn();
  await stage.pass();
  expect(await stage.latest()).toMatchObject({ text: null, obstacle: { code: 'revoked' } });
  expect(stage.world.sent).toEqual([]);
});

it('a queued reply outlasts a crash, and a sent one is not sent again', async () => {
  const stage = createStage();
  await stage.add('Go on');
  await stage.crash();
  stage.endTurn();
  await stage.pass();
  await stage.crash();
  await stage.pass(31_000);
  expect(stage.world.sent).toEqual(['Go on']);
  expect(await stage.latest()).toMatchObject({ state: 'unconfirmed' });
});

it.each([
  ['Go on', false],
  ['Use hunter2', true],
])('"%s" stays off the disk if the history would not have all of it', async (text, storesText) => {
  const stage = createStage();
  stage.world.storesText = storesText;
  await stage.add(text, { id: 'id' });
  expect(JSON.stringify(stage.world.file)).not.toContain(text);
  await stage.crash();
  expect(await stage.latest()).toMatchObject({
    state: 'not-sent',
    obstacle: { code: 'restarted' },
  });
});
