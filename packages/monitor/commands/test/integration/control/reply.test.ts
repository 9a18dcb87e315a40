import type { Reply, ReplyState } from '@aepkit/model/api';
import { tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { fakeApi } from '../../fake-api.js';
import { aepIn, postEvents, startMonitor } from '../../support.js';

const REPLIES = '/api/sessions/7/replies';
const EARLIER: Reply = {
  id: 'earlier-reply',
  text: 'Hi',
  state: 'queued',
  obstacle: null,
};
const AFTER_TURN = { channel: { when: 'after-turn' } } as const;

interface Scenario extends Partial<ReplyState> {
  /** What becomes of a sent reply, one step per poll. A poll after the last step fails. */
  readonly steps?: readonly Partial<Reply>[];
  readonly input?: string;
  readonly terminal?: boolean;
  readonly continuedIn?: { readonly sessionId: number };
}

/** Runs `aep reply 3f2a` against a scripted monitor. */
async function reply(
  args: readonly string[],
  { steps = [{ state: 'arrived' }], input = '', terminal, continuedIn, ...state }: Scenario = {},
) {
  const pending = [...steps];
  await using home = await tempDir();
  await using api = await fakeApi({
    'GET /api/sessions': () => ({
      now: 0,
      sessions: [
        {
          sessionId: 7,
          session: '3f2a9c1e-7b4d-4e8a-9c55-0d1e2f3a4b5c',
          name: 'Coupons',
          continuedIn,
        },
      ],
    }),
    [`GET ${REPLIES}`]: (): ReplyState => {
      const initial: ReplyState = {
        turn: 3,
        channel: { when: 'now' },
        obstacle: null,
        latest: null,
        ...state,
      };
      const id = api.writes[0]?.body?.id;
      if (typeof id !== 'string') return initial;
      return {
        ...initial,
        latest: { ...EARLIER, id, ...(pending.shift() ?? { id: 'polled-too-often' }) },
      };
    },
    [`POST ${REPLIES}`]: () => EARLIER,
    [`DELETE ${REPLIES}/${EARLIER.id}`]: () => ({ text: 'Go\n\u001b[2Jahead' }),
  });
  const exit = await aepIn(home.path).run(['reply', '3f2a', ...args, '--url', api.url], {
    input,
    terminal,
  });
  return { ...exit, writes: api.writes, unseenSteps: pending.length };
}

describe('sending', () => {
  it('aep reply says where an ended conversation continues', async () => {
    const obstacle = { code: 'ended', message: 'It has ended.', isLasting: true } as const;
    const ended = { channel: null, obstacle, continuedIn: { sessionId: 8 } };
    const { stderr, writes } = await reply(['Go'], ended);
    expect(stderr).toContain('aep resume 8');
    expect(writes).toEqual([]);
  });

  it('aep reply sends its words as a prompt for the turn that it saw, and waits until it arrives', async () => {
    const steps = [{ state: 'sending' }, { state: 'arrived' }] as const;
    expect(await reply(['Go', 'ahead'], { steps })).toEqual({
      code: 0,
      stdout: '',
      stderr: 'Delivered.\n',
      writes: [
        {
          route: `POST ${REPLIES}`,
          body: { id: expect.any(String), text: 'Go ahead', turn: 3, after: null },
        },
      ],
      unseenSteps: 0,
    });
  });

  it('aep reply names the reply that it follows, so the monitor can detect a crossed one', async () => {
    const { writes } = await reply(['Go'], { latest: EARLIER });
    expect(writes[0]?.body).toMatchObject({ after: EARLIER.id });
  });

  it('aep reply reads standard input for a lone dash, and only then', async () => {
    const input = 'Two\nlines';
    expect((await reply(['-'], { input })).writes[0]?.body).toMatchObject({ text: input });
    expect((await reply(['-', 'a'], { input })).writes[0]?.body).toMatchObject({ text: '- a' });
  });

  it('aep reply prompts for the text in a terminal', async () => {
    const { writes } = await reply([], { terminal: true, input: 'Go\r' });
    expect(writes).toMatchObject([{ body: { text: 'Go' } }]);
  });

  it.each([
    ['replies-off', 'aep: not sent: No. Turn them on in Settings: aep open\n'],
    ['asks-you', 'aep: not sent: No.\n'],
  ] as const)('aep reply sends nothing past the obstacle %s', async (code, stderr) => {
    const blocked = {
      channel: null,
      obstacle: { code, message: 'No.', isLasting: code === 'replies-off' },
    };
    expect(await reply(['Go'], blocked)).toMatchObject({ code: 3, stderr, writes: [] });
  });

  it.each([[[]], [['Go', '--take-back']]])('aep reply %j is a usage error', async (args) => {
    expect(await reply(args, { latest: EARLIER })).toMatchObject({ code: 2, writes: [] });
  });

  it('aep reply needs a running monitor, although it finds the session in the data folder', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const monitor = await startMonitor(aep);
    await postEvents(monitor, [{ session: 'stored', type: 'run.started', data: {} }]);
    await monitor.close();
    expect(await aep.run(['reply', 'stored', 'Go'], { env: { AEP_PORT: '9' } })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('a reply needs a running monitor'),
    });
  });
});

describe('a queued reply', () => {
  it('aep reply returns once a reply is queued, and says how to take it back', async () => {
    expect(await reply(['Go'], AFTER_TURN)).toMatchObject({
      code: 0,
      stderr:
        'Queued until this turn ends. To remove it from the queue, run: aep reply 7 --take-back\n',
      unseenSteps: 1,
    });
  });

  it.each<[string, Partial<Reply>, number, string]>([
    ['arrives', { state: 'arrived' }, 0, 'Delivered.'],
    ['is taken back', { state: 'taken-back' }, 3, 'aep: the reply was removed from the queue'],
    [
      'is not sent',
      { state: 'not-sent', obstacle: { code: 'ended', message: 'It ended.', isLasting: true } },
      3,
      'aep: not sent: It ended.',
    ],
    ['is not sent, without a reason', { state: 'not-sent' }, 3, "can't take a reply right now"],
    ['is not confirmed', { state: 'unconfirmed' }, 1, 'but it may still arrive'],
    [
      'is replaced by one that arrives',
      { id: 'of-another', state: 'arrived' },
      1,
      'a newer reply has replaced it',
    ],
  ])('aep reply --wait ends when the reply %s', async (_outcome, step, code, message) => {
    expect(
      await reply(['Go', '--wait'], { ...AFTER_TURN, steps: [{ state: 'queued' }, step] }),
    ).toMatchObject({
      code,
      stderr: expect.stringContaining(message),
      unseenSteps: 0,
    });
  });

  it.each(['queued', 'not-sent'] as const)(
    'aep reply --take-back removes a reply that is %s, and prints it escaped',
    async (state) => {
      expect(await reply(['--take-back'], { latest: { ...EARLIER, state } })).toMatchObject({
        code: 0,
        stdout: 'Go\n\\x1b[2Jahead\n',
        writes: [{ route: `DELETE ${REPLIES}/${EARLIER.id}` }],
      });
    },
  );

  it.each(['sending', 'arrived', 'unconfirmed', 'taken-back', undefined] as const)(
    'aep reply --take-back leaves a reply alone that is %s',
    async (state) => {
      const latest = state === undefined ? null : { ...EARLIER, state };
      expect(await reply(['--take-back'], { latest })).toMatchObject({
        code: 3,
        stderr: 'aep: no reply is queued for this session\n',
        writes: [],
      });
    },
  );
});

it('aep reply without a session does not guess in a script', async () => {
  await using home = await tempDir();
  expect(await aepIn(home.path).run(['reply'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('name the session') as string,
  });
});
