// @vitest-environment happy-dom
import type { Reply, ReplyObstacle, ReplyState } from '@aepkit/model/api';
import { fireEvent, screen } from '@testing-library/dom';
import { describe, expect, onTestFinished, vi } from 'vitest';

import { now } from '../../src/data/live.js';
import { isPhone } from '../../src/lib/hooks.js';
import { ReplyBox } from '../../src/reply/reply-box.js';
import { listenForKeys } from '../../src/ui/keys.js';
import { RowActions } from '../../src/views/now/row-actions.js';
import { buildSession } from './support/builders.js';
import {
  alertText,
  click,
  disconnect,
  enabledButtons,
  type FakeMonitor,
  isPaired,
  it,
  pageText,
  settle,
  show,
  type,
} from './support/fixtures.js';

const READ = 'GET /api/sessions/{sessionId}/replies';
const SEND = 'POST /api/sessions/{sessionId}/replies';
const WITHDRAW = 'DELETE /api/sessions/{sessionId}/replies/{id}';
const LABEL = 'Reply to Claude Code';
const READY: ReplyState = {
  turn: 3,
  channel: { when: 'now' },
  obstacle: null,
  latest: null,
};

const draft = (): string => screen.getByRole<HTMLTextAreaElement>('textbox').value;
const idleSession = () => buildSession({ state: 'your-turn' });

function buildReply(state: Reply['state'], overrides: Partial<Reply> = {}): Reply {
  return {
    id: 'from-elsewhere',
    text: 'Ship it',
    state,
    obstacle: null,
    ...overrides,
  };
}

function blockedBy(code: ReplyObstacle['code']): ReplyState {
  const isLasting = !['asks-you', 'sending', 'draft', 'no-input'].includes(code);
  return { ...READY, channel: null, obstacle: { code, isLasting, message: `Blocked: ${code}` } };
}

/** Returns the bodies of the replies that the page has sent. */
function sentReplies({ writes }: FakeMonitor) {
  return writes.flatMap(([route, input]) =>
    route === SEND ? [(input as { body: { id: string; text: string } }).body] : [],
  );
}

/** Changes what the monitor reports, and lets the box poll for it. */
async function report(
  monitor: FakeMonitor,
  state: Partial<ReplyState>,
  afterMs = 5000,
): Promise<void> {
  monitor.respond(READ, { ...READY, ...state });
  now.value += afterMs;
  await settle();
}

/** Sends "Ship it", and returns a function that reports a new state for that reply. */
async function sendReply(monitor: FakeMonitor) {
  await type(LABEL, 'Ship it');
  await click('Send');
  const id = sentReplies(monitor).at(-1)?.id ?? '';
  return (state: Reply['state'], afterMs?: number) =>
    report(monitor, { latest: buildReply(state, { id }) }, afterMs);
}

it.beforeEach(({ monitor }) => monitor.respond(READ, READY));

describe('sending', () => {
  it.for([
    ['Send', 'now', ''],
    ['Queue', 'after-turn', 'Sent when this turn ends'],
  ] as const)(
    '%s sends the text with the turn and latest reply that the box showed',
    async ([label, when, promise], { monitor }) => {
      monitor.respond(READ, {
        ...READY,
        turn: 7,
        channel: { when },
        latest: buildReply('arrived'),
      });
      const session = idleSession();
      await show(ReplyBox, { session });
      expect(pageText()).toContain(promise);
      await type(LABEL, 'Go on');
      await click(label);
      const body = {
        id: expect.any(String) as string,
        text: 'Go on',
        turn: 7,
        after: 'from-elsewhere',
      };
      expect([monitor.writes, draft()]).toEqual([
        [[SEND, { sessionId: session.sessionId, body }]],
        '',
      ]);
    },
  );

  it.for([
    [{ key: 'Enter', ctrlKey: true }, 1],
    [{ key: 'Enter', metaKey: true }, 1],
    [{ key: 'Enter' }, 1],
    [{ key: 'Enter', shiftKey: true }, 0],
    [{ key: 'Enter', repeat: true }, 0],
    [{ key: 'c', ctrlKey: true }, 0],
    [{ key: 'Escape' }, 0],
  ] as const)('the key %j sends %i replies', async ([key, count], { monitor }) => {
    await show(ReplyBox, { session: idleSession() });
    await type(LABEL, 'Ship it');
    fireEvent.keyDown(screen.getByRole('textbox'), key);
    expect(monitor.writes).toHaveLength(count);
  });

  it('the Enter that picks a word in an input method sends nothing', async ({ monitor }) => {
    const listen = vi.spyOn(globalThis, 'addEventListener');
    listenForKeys({});
    const added = [...listen.mock.calls];
    onTestFinished(() => added.forEach((args) => removeEventListener(...args)));
    await show(ReplyBox, { session: idleSession() });
    await type(LABEL, '日本語');
    // As Chromium and Safari report it, and then an ordinary one.
    for (const key of [{ isComposing: true }, { keyCode: 229 }, {}]) {
      expect(monitor.writes).toEqual([]);
      fireEvent.keyDown(screen.getByRole('textbox'), { key: 'Enter', ...key });
    }
    expect(monitor.writes).toHaveLength(1);
  });

  it('a blank reply is not sent', async ({ monitor }) => {
    await show(ReplyBox, { session: idleSession() });
    await type(LABEL, ' \n');
    await click('Send');
    expect(monitor.writes).toEqual([]);
  });

  it('a refused reply stays in the box, and keeps its idempotency key until it is edited', async ({
    monitor,
  }) => {
    monitor.refuse(SEND, 'the session has changed');
    await show(ReplyBox, { session: idleSession() });
    await sendReply(monitor);
    expect(alertText()).toMatch(/^The session has changed/);
    expect(draft()).toBe('Ship it');

    await click('Send');
    await type(LABEL, 'Ship it now');
    await click('Send');
    const [first, retry, edited] = sentReplies(monitor).map(({ id }) => id);
    expect([retry === first, edited === first]).toEqual([true, false]);
  });

  it('after a refusal, the box shows how a reply would arrive now', async ({ monitor }) => {
    monitor.refuse(SEND, 'the session has changed');
    await show(ReplyBox, { session: idleSession() });
    monitor.respond(READ, { ...READY, channel: { when: 'after-turn' } });
    await sendReply(monitor);
    expect(enabledButtons()).toEqual(['Queue']);
  });

  it.for([
    ['Ship it, then rest', ', then rest'],
    ['Wait, not yet', 'Wait, not yet'],
  ] as const)(
    'typing "%s" while "Ship it" is in flight leaves "%s"',
    async ([typed, left], { monitor }) => {
      const response = Promise.withResolvers<object>();
      monitor.respond(SEND, response.promise);
      await show(ReplyBox, { session: idleSession() });
      await sendReply(monitor);
      await type(LABEL, typed);
      response.resolve({});
      await settle();
      expect(draft()).toBe(left);
    },
  );

  it('each session keeps its own draft', async () => {
    const [first, second] = [idleSession(), idleSession()];
    await show(ReplyBox, { session: first });
    await type(LABEL, 'For the first');
    await show(ReplyBox, { session: second });
    expect(draft()).toBe('');
    await type(LABEL, 'For the second');
    await show(ReplyBox, { session: first });
    expect(draft()).toBe('For the first');
  });
});

describe('when a reply is not possible', () => {
  it.for([
    ['the page is disconnected', disconnect],
    ['the terminal has a draft', (monitor: FakeMonitor) => report(monitor, blockedBy('draft'))],
    ['replies are turned off', (monitor: FakeMonitor) => report(monitor, blockedBy('replies-off'))],
  ] as const)('the text stays and cannot be sent once %s', async ([, change], { monitor }) => {
    await show(ReplyBox, { session: idleSession() });
    await type(LABEL, 'Ship it');
    await change(monitor);
    fireEvent.keyDown(screen.getByRole('textbox'), { key: 'Enter', ctrlKey: true });
    expect([enabledButtons(), monitor.writes, draft()]).toEqual([[], [], 'Ship it']);
  });

  it.for([
    ['replies-off', false],
    ['unsupported', false],
    ['elsewhere', false],
    ['no-way', false],
    ['draft', true],
  ] as const)(
    'the obstacle %s is explained, with a field to write in: %s',
    async ([code, hasField], { monitor }) => {
      monitor.respond(READ, blockedBy(code));
      await show(ReplyBox, { session: idleSession() });
      expect(pageText()).toContain(`Blocked: ${code}`);
      expect(screen.queryByRole('textbox') !== null).toBe(hasField);
    },
  );

  it('an offline page says that the draft is kept', async () => {
    await show(ReplyBox, { session: idleSession() });
    await disconnect();
    expect(pageText()).toContain('Reconnect to reply. Your draft is kept.');
  });

  it('an ended session offers its resume command', async ({ monitor }) => {
    monitor.respond(READ, blockedBy('ended'));
    monitor.respond('GET /api/sessions/{sessionId}/terminal', { resumeCommand: 'claude -r abc' });
    await show(ReplyBox, { session: buildSession({ state: 'ended' }) });
    expect(enabledButtons()).toEqual(['Copy resume command']);
  });

  it('a browser without a key gets no box', async () => {
    isPaired.value = false;
    await show(ReplyBox, { session: idleSession() });
    expect(pageText()).toBe('');
  });
});

describe('after sending', () => {
  it('a reply counts as arrived only once the monitor says so', async ({ monitor }) => {
    const onArrival = vi.fn();
    await show(ReplyBox, { session: idleSession(), onArrival });
    const becomes = await sendReply(monitor);
    await becomes('sending');
    await becomes('unconfirmed');
    expect(pageText()).toMatch(/Not confirmed.*may still arrive/);
    expect([onArrival.mock.calls.length, draft(), enabledButtons()]).toEqual([0, '', []]);

    await becomes('arrived');
    expect(screen.getByRole('status').textContent).toBe('Sent');
    expect([onArrival.mock.calls.length, draft()]).toEqual([1, '']);
    expect(pageText()).not.toContain('Ship it');
  });

  it('a reply that was not sent returns to the box once, ahead of newer text', async ({
    monitor,
  }) => {
    const onArrival = vi.fn();
    const session = idleSession();
    monitor.respond(WITHDRAW, { text: 'Ship it' });
    await show(ReplyBox, { session, onArrival });
    const becomes = await sendReply(monitor);
    await becomes('queued');
    await type(LABEL, 'Then rest');
    await becomes('not-sent', 1000);
    expect(draft()).toBe('Ship it\n\nThen rest');

    await becomes('not-sent');
    // A reload keeps only what's stored.
    await show(() => null, {});
    await show(ReplyBox, { session, onArrival });
    await click('Dismiss');
    expect(draft()).toBe('Ship it\n\nThen rest');
    expect(onArrival).not.toHaveBeenCalled();
  });

  it('a reply from another browser neither closes this box nor fills it', async ({ monitor }) => {
    const onArrival = vi.fn();
    await show(ReplyBox, { session: idleSession(), onArrival });
    await report(monitor, { latest: buildReply('arrived') });
    await report(monitor, { latest: buildReply('not-sent') });
    expect([onArrival.mock.calls, draft()]).toEqual([[], '']);

    monitor.respond(WITHDRAW, { text: 'Ship it' });
    await click('Dismiss');
    expect(draft()).toBe('Ship it');
  });

  it('editing a queued reply puts its text in the box', async ({ monitor }) => {
    const session = idleSession();
    await show(ReplyBox, { session });
    const becomes = await sendReply(monitor);
    await becomes('queued');
    monitor.respond(WITHDRAW, { text: 'Ship it' });
    monitor.respond(READ, READY);
    await click('Edit');
    const id = sentReplies(monitor)[0]?.id;
    expect(monitor.writes.at(-1)).toEqual([WITHDRAW, { sessionId: session.sessionId, id }]);
    expect([draft(), enabledButtons()]).toEqual(['Ship it', ['Send']]);
  });

  it('removing a queued reply leaves the box empty', async ({ monitor }) => {
    monitor.respond(READ, { ...READY, latest: buildReply('queued') });
    monitor.respond(WITHDRAW, { text: 'Ship it' });
    await show(ReplyBox, { session: idleSession() });
    await click('Remove from queue');
    expect([monitor.writes.length, draft()]).toEqual([1, '']);
  });

  it('an edit that comes too late says so, and restores nothing', async ({ monitor }) => {
    monitor.respond(READ, { ...READY, latest: buildReply('queued') });
    await show(ReplyBox, { session: idleSession() });
    monitor.refuse(WITHDRAW, 'it is on its way');
    monitor.respond(READ, { ...READY, latest: buildReply('sending') });
    await click('Edit');
    expect(alertText()).toMatch(/^It is on its way/);
    expect([draft(), enabledButtons()]).toEqual(['', []]);
  });

  it('the dialog of a row closes when its reply arrives', async ({ monitor }) => {
    await show(RowActions, { session: idleSession() });
    await click('Reply: shop');
    await settle(500);
    const becomes = await sendReply(monitor);
    expect(draft()).toBe('');
    await becomes('arrived');
    expect(screen.queryByRole('textbox')).toBeNull();
  });
});

it.for([
  ['no-way', false],
  ['interrupted', false],
  ['draft', true],
] as const)(
  'with the obstacle %s, a row offers Reply: %s',
  async ([code, isOffered], { monitor }) => {
    monitor.respond(READ, blockedBy(code));
    await show(RowActions, { session: idleSession() });
    expect(pageText().includes('Reply')).toBe(isOffered);
  },
);

it.for([
  ['failed', 'not-sent', 'Reply not sent'],
  ['ended', 'not-sent', 'Reply not sent'],
  ['your-turn', 'unconfirmed', 'Reply not confirmed'],
  ['your-turn', 'arrived', undefined],
] as const)(
  'the row of a session in the state %s, whose queued reply turns %s, says %j',
  async ([state, outcome, note], { monitor }) => {
    isPhone.value = true;
    monitor.respond(READ, { ...READY, latest: buildReply('queued') });
    await show(RowActions, { session: buildSession({ state }) });
    await report(monitor, { latest: buildReply(outcome) }, 1000);
    expect(document.querySelector('.bad')?.textContent).toBe(note);
  },
);

describe('polling', () => {
  const queued = { ...READY, latest: buildReply('queued') };

  it.for([
    ['an idle session', 1, 'your-turn', READY],
    ['a session with text in its terminal', 5, 'your-turn', blockedBy('draft')],
    ['a session with a queued reply', 5, 'working', queued],
    ['an ended session with a queued reply', 5, 'ended', queued],
    ['an ended session', 0, 'ended', blockedBy('ended')],
  ] as const)(
    '%s is polled %i times in five seconds',
    async ([, count, state, response], { monitor }) => {
      const read = vi.fn(() => response);
      monitor.respond(READ, read);
      const session = buildSession();
      await show(ReplyBox, { session });
      await show(ReplyBox, { session: { ...session, state } });
      read.mockClear();
      for (let second = 0; second < 5; second += 1) {
        now.value += 1000;
        await settle();
      }
      expect(read).toHaveBeenCalledTimes(count);
    },
  );
});
