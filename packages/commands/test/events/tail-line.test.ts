import type { AepEvent } from '@aepkit/envelope';
import { registry } from '@aepkit/taxonomy';
import { buildEvent } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { tailLine } from '../../src/events/tail-line.js';
import { paint, stringWidth } from '../../src/terminal.js';

const SESSION = 'd17bc757-7a1c-4c5e-9d0b-3f6a8e21c4b7';
const CALL_ID = 'toolu_01Xq7TfLm3RwZk9BvN2cHd5s';
const DIGEST = 'e24d84a2b839303c4e88d8bd79caa0d1';
const ULID = '01KE6S3M7QF2X9ZB4T8VWN5HRC';
const IDS = `tool.call_id=${CALL_ID} args_digest=${DIGEST}`;
const tool = { name: 'Bash', call_id: CALL_ID };
const LONG = `git commit -m "${'Round the totals of the cart. '.repeat(10)}" && git push`;

type Members = Record<string, unknown>;

const call = (args?: Members): Members => ({
  type: 'tool.requested',
  subject: 'Bash',
  data: { tool, args_digest: DIGEST, ...(args && { args_redacted: args }) },
});

/** Formats an Event for a terminal of this width, or for a pipe. */
function line(members: Members, columns?: number, lastSession?: string): string {
  const output = { isTTY: columns !== undefined, columns: columns ?? 0 };
  return tailLine(buildEvent({ session: SESSION, ...members }), output, lastSession);
}

/** Returns what follows the Event's type. */
function payload(members: Members, columns?: number): string {
  const type = (members.type ?? 'tool.completed') as string;
  return (
    line({ ...members, type }, columns)
      .split(type)[1]
      ?.trim() ?? ''
  );
}

describe('the fields of a line', () => {
  it('a line has the session, type, subject and payload of every mandatory type [T-002]', () => {
    const mandatory = registry.filter(({ status }) => status === 'mandatory');
    expect(mandatory).toHaveLength(14);
    for (const { type } of mandatory) {
      const text = line({ type, subject: 'Bash', data: { reason: 'error', n: 3 } });
      expect(text).toContain(` ${SESSION} ${type} Bash reason=error n=3`);
    }
  });

  it('an Event without a session shows its agent', () => {
    const members = { type: 'agent.idle', session: undefined, seq: undefined, data: undefined };
    expect(line(members)).toMatch(/ a1 agent\.idle$/);
    expect(line(members, 100)).toMatch(/ a1 agent\.idle$/);
  });

  it('a line has the whole session id, and the date unless it is today', () => {
    using _clock = vi.spyOn(Date, 'now').mockReturnValue(new Date(2026, 0, 31, 12).getTime());
    const on = (day: number) => line({ time: new Date(2026, 0, day, 8).toISOString() }, 40);
    expect(on(31).split(' ', 2)).toEqual(['08:00:00', SESSION]);
    expect(on(30).split(' ', 3)).toEqual(['2026-01-30', '08:00:00', SESSION]);
  });

  it('a time with a leap second is shown unchanged', () => {
    const event = { ...(buildEvent() as object), time: '2016-12-31T23:59:60Z' } as AepEvent;
    expect(tailLine(event, {})).toContain('2016-12-31T23:59:60Z');
  });

  it.each<[string, Members, string]>([
    ['arguments come before ids', call({ command: 'npm test' }), `Bash command=npm test ${IDS}`],
    [
      "a tool's name stays if it isn't the subject",
      { ...call(), subject: 'deploy' },
      `deploy tool.name=Bash ${IDS}`,
    ],
    [
      'output comes before the duration and the usual status',
      {
        data: { status: 'success', duration_ms: 7, result_digest: DIGEST, result_redacted: 'ok\n' },
      },
      `result=ok status=success duration_ms=7 result_digest=${DIGEST}`,
    ],
    [
      'any other status stays in front',
      { data: { status: 'error', result: 'no such file' } },
      'status=error result=no such file',
    ],
    [
      'empty fields are dropped, but not zero or false',
      { data: { result: { stdout: ' \n', error: null, files: [], env: {}, code: 0, ok: false } } },
      'code=0 ok=false',
    ],
    [
      'the original arguments replace their redacted copy',
      { data: { args_redacted: { user: '[REDACTED:email]' }, args: { user: 'kim@shop.example' } } },
      'user=kim@shop.example',
    ],
    [
      'lists and objects in arguments are shown',
      {
        data: {
          args: { command: ['git', 'push'], edits: [{ path: 'a.ts' }], to: { city: 'Oslo' } },
        },
      },
      'command=git push path=a.ts to.city=Oslo',
    ],
    [
      "each model's tokens are shown",
      {
        data: {
          models: [{ model: 'large', input: 12 }, null, { model: 'small' }],
          cost: { total: 1 },
        },
      },
      'model=large input=12 model=small cost.total=1',
    ],
    [
      "a message's id appears once",
      { subject: 'm1', data: { message_id: 'm1', text: 'Done.' } },
      'text=Done. message_id=m1',
    ],
    [
      'a subject or a field that looks like an id comes last',
      { subject: ULID, data: { subagent: 'a96b30dff0d81c4b9', parent: SESSION, by: 'user' } },
      `by=user subagent=a96b30dff0d81c4b9 parent=${SESSION} subject=${ULID}`,
    ],
    [
      'a name with digits, a short id and a sentence stay in front',
      {
        subject: 'listS3BucketObjects',
        data: { order_id: 'A-1002', note: `${ULID} failed`, n: 1 },
      },
      `listS3BucketObjects order_id=A-1002 note=${ULID} failed n=1`,
    ],
    [
      'a list comes after the content',
      { data: { options: [{ id: 'allow' }], respond_via: ['control', 'oob'], prompt: 'Pay?' } },
      'prompt=Pay? id=allow respond_via=control oob',
    ],
    [
      "in an app's own type, lists and what looks like an id stay in front",
      {
        type: 'x.shop.order.placed',
        subject: ULID,
        data: { items: ['tea', 'cup'], commit: DIGEST, n: 1 },
      },
      `${ULID} items=tea cup commit=${DIGEST} n=1`,
    ],
    [
      "the id of an agent's message comes last",
      { type: 'x.aepkit.message.delta', subject: `${ULID}-0`, data: { text: 'Hi' } },
      `text=Hi subject=${ULID}-0`,
    ],
    [
      "an id in a vendor's Event about a call comes last",
      { type: 'x.codex.tool.status', data: { subagent: SESSION, status: 'error' } },
      `status=error subagent=${SESSION}`,
    ],
    [
      "an argument stays in front, even if it's an id",
      { data: { args: { task_id: ULID, wait: true } } },
      `task_id=${ULID} wait=true`,
    ],
    [
      'line breaks and tabs are readable, and colors are left out',
      { data: { result: 'one\r\ntwo\n\t\u001b[1m\u001b[38;5;2m12 passed\u001b[0m' } },
      String.raw`result=one\ntwo\n\t12 passed`,
    ],
    [
      'so are the colors of grep and tput',
      {
        data: { result: '\u001b[01;31m\u001b[Kfound\u001b[m\u001b[K \u001b[32mok\u001b(B\u001b[m' },
      },
      'result=found ok',
    ],
  ])('%s', (_, members, expected) => {
    expect(payload(members)).toBe(expected);
  });

  it.each([undefined, 0, 100])('control characters are escaped, at a width of %s', (columns) => {
    const data = { '\r': '\u001b[2J\u202e\n\0x', args: { '\u001b[2J': [{ '\u009b': '\u0007' }] } };
    const text = line({ subject: 'a\nb\u2028c', session: '\u001b[31m', data }, columns);
    expect(text).not.toMatch(/[\u0000-\u001f\u009b\u2028\u202e]/);
    expect(text).toContain(String.raw`\x1b[2J\u202e`);
  });

  it.each(['x', '\u0301'])("a long name isn't repeated for each of its members: %#", (char) => {
    const members = Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`n${index}`, 1]));
    expect(line({ data: { [char.repeat(10_000)]: members } }).length).toBeLessThan(10_000);
  });
});

describe('the length of a line', () => {
  it('a pipe gets the whole line', () => {
    expect(payload(call({ command: LONG }))).toBe(`Bash command=${LONG} ${IDS}`);
  });

  it.each([LONG, '修复购物车'.repeat(50)])("a line ends at the terminal's edge: %#", (command) => {
    const text = line(call({ command }), 200);
    expect(text).toMatch(/…$/);
    expect([199, 200]).toContain(stringWidth(text));
  });

  it.each([
    ['a narrow terminal', 100, 80],
    ['a terminal of unknown width', 0, 160],
  ])('in %s, a payload gets its own number of columns', (_, columns, room) => {
    const text = `${`command=${LONG}`.slice(0, room - 1)}…`;
    expect(payload(call({ command: LONG }), columns)).toBe(`Bash ${text}`);
  });

  it('an id is shown if it fits whole, and never wraps a line that has content', () => {
    const members = call({ command: 'ls' });
    const { length } = line(members);
    expect(payload(members, length)).toBe(`Bash command=ls ${IDS}`);
    expect(payload(members, length - 1)).toBe(`Bash command=ls tool.call_id=${CALL_ID}`);
    expect(payload(members, 100)).toBe('Bash command=ls');
  });

  it('without content, as at the metadata level, even a narrow terminal shows the call id', () => {
    expect(payload(call(), 80)).toBe(`Bash tool.call_id=${CALL_ID}`);
  });
});

describe('the colors of a line', () => {
  /** Puts what's dimmed in angle brackets. */
  const markDimmed = () => vi.spyOn(paint, 'dim').mockImplementation((text) => `<${text}>`);

  it('values stand out from names, ids and flags that are off', () => {
    using _dim = markDimmed();
    expect(payload(call({ command: 'ls\npwd', sandbox: false, timeout: 5 }), 190)).toBe(
      `Bash <command=>ls<\\n>pwd <sandbox=false ><timeout=>5 <tool.call_id=${CALL_ID}>`,
    );
  });

  it('a session stands out until it repeats', () => {
    using _dim = markDimmed();
    expect(line(call(), 160, 'another')).toContain(` ${SESSION} `);
    expect(line(call(), 160, SESSION)).toContain(` <${SESSION}> `);
  });

  it.each([
    ['red', { type: 'tool.failed' }],
    ['red', { type: 'tool.completed', data: { status: 'error' } }],
    ['red', { type: 'x.acme.disk.full', severity: 'critical' }],
    ['yellow', { type: 'attention.requested' }],
    ['green', { type: 'run.started' }],
    ['cyan', { type: 'tool.completed', data: { status: 'success' } }],
  ] as const)('the type is %s in %j', (color, members) => {
    using _color = vi.spyOn(paint, color).mockImplementation((text) => `<${text}>`);
    expect(line(members, 160)).toContain(` <${members.type}>`);
  });

  it('token counts recede', () => {
    using _dim = markDimmed();
    const usage = { type: 'x.aepkit.run.usage', data: { models: [{ input: 12 }] } };
    expect(line(usage, 160)).toMatch(/ <x\.aepkit\.run\.usage> <input=12>$/);
  });
});
