import '@aepkit/testkit/home-guard';

import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished } from 'vitest';

import type { ObstacleCode } from '../../../src/live/replies/obstacles.js';
import { type Entry, type NewReply, ReplyQueue } from '../../../src/live/replies/queue.js';
import type { SessionState } from '../../../src/live/replies/sessions.js';

type Turn = SessionState['recentTurns'][number];

/** An agent in its first turn, and a queue for it. A test changes `world`, and lets time pass. */
function createStage() {
  const clock = fakeClock();
  const world = {
    name: { agent: 'a', session: 's' },
    isOn: true,
    isSlow: false,
    revoked: '',
    storesText: true,
    isDiskFull: false,
    wasStopped: false,
    turns: [{ number: 1, outcome: 'working', prompt: 'Start' }] as Turn[],
    obstacle: undefined as ObstacleCode | undefined,
    channel: 'prompt' as 'prompt' | 'draft',
    file: [] as readonly Entry[],
    sent: [] as string[],
    send: (): Promise<boolean> => Promise.resolve(true),
  };
  /** The next call of each part waits for its promise here. */
  const delays = new Map<'readSession' | 'findChannel', Promise<void>>();
  const delayed = async <T>(part: 'readSession' | 'findChannel', result: T): Promise<T> => {
    const delay = delays.get(part);
    delays.delete(part);
    await delay;
    return result;
  };
  const ignore = (): void => undefined;
  const readSession = (): SessionState => ({
    sessionId: 1,
    name: world.name,
    title: 'Agent',
    replies: {},
    turn: world.turns.length,
    recentTurns: [...world.turns],
    isWorking: world.turns.at(-1)?.outcome === 'working',
    isInterrupted: world.turns.at(-1)?.outcome === 'cancelled',
    wasStopped: world.wasStopped,
    obstacle: world.obstacle,
  });
  const start = (): ReplyQueue => {
    const started: ReplyQueue = new ReplyQueue({
      isOn: () => world.isOn,
      mayReply: ({ name }) => name !== world.revoked,
      readSession: () => delayed('readSession', readSession()),
      findChannel() {
        if (world.channel === 'draft') return Promise.resolve('draft');
        const send = (text: string) => {
          world.sent.push(text);
          return world.send();
        };
        return delayed('findChannel', { commands: /^!/, isSlow: world.isSlow, send });
      },
      lowerPrompt: (text) => (world.storesText ? text.replace('hunter2', '[REDACTED]') : undefined),
      save() {
        if (world.isDiskFull) return Promise.reject(new Error('no space'));
        world.file = started.saved === undefined ? [] : [started.saved];
        return Promise.resolve();
      },
      logger: { info: ignore, warn: ignore, error: ignore, debug: ignore },
    });
    for (const entry of world.file) started.load(entry);
    started.recover();
    onTestFinished(() => started.close());
    return started;
  };

  const stage = {
    world,
    queue: start(),
    pass: (ms = 1000) => clock.advance(ms),
    add: (text: string, more: Partial<NewReply> = {}) =>
      stage.queue.add(readSession(), {
        id: text,
        text,
        turn: 1,
        after: null,
        author: { name: 'owner' },
        ...more,
      }),
    read: () => stage.queue.read(readSession()),
    latest: async () => (await stage.read()).latest,
    endTurn(outcome: Turn['outcome'] = 'finished') {
      world.turns = [{ number: 1, outcome, prompt: 'Start' }];
    },
    startTurn(prompt: string | null) {
      world.turns.push({ number: world.turns.length + 1, outcome: 'working', prompt });
    },
    /** Makes the next call of a part hang. Returns the function that lets it end. */
    delay(part: 'readSession' | 'findChannel') {
      const { promise, resolve } = Promise.withResolvers<undefined>();
      delays.set(part, promise);
      return () => resolve(undefined);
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
  expect(await queue.withdraw('Go on')).toBe('Go on');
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
  await expect(queue.withdraw('Yes')).rejects.toMatchObject({ code: 'changed' });
  await expect(add('No', { after: 'Yes' })).rejects.toMatchObject({ code: 'sending' });
  expect(world.sent).toEqual(['Yes']);
});

it('a reply is rejected if its author has seen an earlier turn', async () => {
  await expect(createStage().add('Go on', { turn: 0 })).rejects.toMatchObject({ code: 'changed' });
});

it.each([' \n', 'a\x1b[201~', 'a\rb', 'a\0', 'a\u009b', '\ud800', ' !rm', 'x'.repeat(20_001)])(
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

it.each([{ session: 'other' }, { agent: 'other' }])(
  'a reply is dropped if a restore gives its session id to one with %o',
  async (change) => {
    const { world, add, pass, latest, endTurn } = createStage();
    await add('Go on');
    world.name = { ...world.name, ...change };
    endTurn();
    await pass();
    expect([world.sent, world.file, await latest()]).toEqual([[], [], null]);
  },
);

it('a reply that is taken back while its channel is being found is not sent', async () => {
  const { world, queue, add, pass, endTurn, delay } = createStage();
  await add('Go on');
  const release = delay('findChannel');
  endTurn();
  await pass();
  expect(await queue.withdraw('Go on')).toBe('Go on');
  release();
  await pass();
  expect(world.sent).toEqual([]);
});

it('a reply for the next turn is not judged by an older state of the session', async () => {
  const { queue, add, pass, latest, endTurn, startTurn, delay } = createStage();
  await add('Old');
  const release = delay('readSession');
  await pass();
  await queue.withdraw('Old');
  endTurn();
  startTurn('Typed in the terminal');
  await add('New', { after: 'Old', turn: 2 });
  release();
  await pass();
  expect(await latest()).toMatchObject({ state: 'queued', text: 'New' });
});

it('each reply of a conversation is sent on its own', async () => {
  const { world, read, add, pass, endTurn, startTurn } = createStage();
  endTurn();
  expect(await read()).toMatchObject({ channel: { when: 'now' }, obstacle: null });
  await add('One');
  await pass();
  startTurn('One');
  await pass();
  expect(world.file).toMatchObject([{ state: 'arrived', text: null }]);
  world.turns[1] = { number: 2, outcome: 'finished', prompt: 'One' };
  await add('Two', { after: 'One', turn: 2 });
  await pass();
  expect(world.sent).toEqual(['One', 'Two']);
});

it('a reply that is written after a turn has failed is sent', async () => {
  const { world, add, pass, endTurn } = createStage();
  endTurn('failed');
  await add('Try again');
  await pass();
  expect(world.sent).toEqual(['Try again']);
});

it('adding to a queued reply does not hide that its turn has failed', async () => {
  const { world, add, pass, endTurn } = createStage();
  await add('Deploy');
  await pass(0);
  endTurn('failed');
  await add('Now', { after: 'Deploy' });
  await pass();
  expect(world.sent).toEqual([]);
});

it('a reply waits 10 seconds for its channel, counted anew after a restart', async () => {
  const stage = createStage();
  await stage.add('Go on');
  stage.world.channel = 'draft';
  stage.endTurn();
  await stage.pass(9000);
  await stage.crash();
  await stage.pass(9000);
  stage.world.channel = 'prompt';
  await stage.pass();
  expect(stage.world.sent).toEqual(['Go on']);
});

it('a queued reply returns to its author when it was not sent', async () => {
  const { world, queue, read, add, pass, endTurn } = createStage();
  await add('Go on');
  world.channel = 'draft';
  expect(await read()).toMatchObject({ channel: null, obstacle: { code: 'draft' } });
  endTurn();
  await pass(11_000);
  expect(world.file).toMatchObject([{ state: 'not-sent', text: null }]);
  expect(await queue.withdraw('Go on')).toBe('Go on');
  expect(await queue.withdraw('Go on')).toBeNull();
  expect((await read()).latest).toMatchObject({ state: 'taken-back', obstacle: null });
});

it.each([
  ['refuses it', 'not-sent', () => Promise.resolve(false)],
  ['breaks', 'unconfirmed', () => Promise.reject(new Error('broken'))],
])('a reply whose channel %s is %s, and is not tried again', async (_how, state, send) => {
  const { world, add, pass, latest, endTurn } = createStage();
  world.send = send;
  endTurn();
  await add('Go on');
  await pass();
  expect([await latest(), world.sent]).toMatchObject([{ state }, ['Go on']]);
});

it('a reply is on disk as being sent before it is, and closing waits for its channel', async () => {
  const { world, queue, add, pass, endTurn } = createStage();
  const sending = Promise.withResolvers<boolean>();
  world.send = () => sending.promise;
  endTurn();
  await add('Go on');
  await pass();
  expect(world.file).toMatchObject([{ state: 'sending' }]);
  const closed = queue.close();
  await pass();
  sending.resolve(false);
  await closed;
  expect(world.file).toMatchObject([{ state: 'not-sent' }]);
});

it.each([
  ['an earlier turn with the same prompt', 'Start', undefined, 'sending'],
  ['a turn whose prompt is not stored', 'Go on', null, 'arrived'],
  ['a turn with its secret redacted', 'Use hunter2', 'Use [REDACTED]', 'arrived'],
  ['a turn with only the start of it', 'a'.repeat(100), `Note: ${'a'.repeat(40)}`, 'arrived'],
  ['a turn that only begins like it', 'Go on with it', 'Go on', 'sending'],
])('after %s, a sent reply is in the right state', async (_what, text, prompt, state) => {
  const { add, pass, latest, endTurn, startTurn } = createStage();
  endTurn();
  await add(text);
  await pass();
  if (prompt !== undefined) startTurn(prompt);
  expect(await latest()).toMatchObject({ state });
});

it('the limit on length and the check for commands apply to the whole prompt', async () => {
  const { add } = createStage();
  expect(await add('a\r\n\tb', { id: 'first' })).toMatchObject({ text: 'a\n\tb' });
  await add('!not a command', { id: 'second', after: 'first' });
  for (const text of ['x'.repeat(19_990), ' ']) {
    await expect(add(text, { after: 'second' })).rejects.toMatchObject({ code: 'invalid-reply' });
  }
});

it.each([
  ['ended', 'ended'],
  ['asks-you', 'replies-off'],
] as const)('while replies are off, a session with %s reports %s', async (obstacle, code) => {
  const { world, read } = createStage();
  Object.assign(world, { obstacle, isOn: false });
  expect(await read()).toMatchObject({ obstacle: { code } });
});

it('a queued reply is not sent while the agent asks something between turns', async () => {
  const { world, add, pass, latest, endTurn } = createStage();
  await add('Yes');
  await pass(0);
  endTurn();
  world.obstacle = 'asks-you';
  await pass(60_000);
  expect([await latest(), world.sent]).toMatchObject([{ state: 'queued' }, []]);
});

it('a slow channel promises a reply soon, and not now', async () => {
  const { world, read, endTurn } = createStage();
  world.isSlow = true;
  endTurn();
  expect(await read()).toMatchObject({ channel: { when: 'soon' } });
});

it('a stored prompt does not confirm a reply whose text is unknown', async () => {
  const { world, add, pass, latest, endTurn, startTurn } = createStage();
  world.storesText = false;
  endTurn();
  await add('Go on');
  await pass();
  startTurn('Typed in the terminal');
  expect(await latest()).toMatchObject({ state: 'sending' });
});
