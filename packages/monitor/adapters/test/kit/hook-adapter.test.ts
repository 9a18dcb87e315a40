import { type AepEvent, parseEvent } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import { MAX_PAYLOAD_DEPTH } from '../../src/kit/hook-call.js';
import {
  AdapterError,
  type AdapterOptions,
  defineAdapter,
  isExpendable,
  MAX_IDENTIFIER_LENGTH,
  mayBeSilent,
  parsePayload,
} from '../../src/kit/index.js';
import { definition, hooksOf, stars, stored, testAdapter, types } from './support.js';

const KEY = '01ARZ3NDEKTSV4RRFFQ69G5FAV';
const call = (hook_event_name: string, members: object = {}): object => ({
  session_id: 's',
  hook_event_name,
  ...members,
});

describe('an adapter and its capture levels', () => {
  const tool = call('Tool', { tool: 'T', input: { command: 'secret' } });

  it('adapter emits at metadata, and requests at redacted, unless a level is set [B-185, B-187]', () => {
    const levels = (options: Partial<AdapterOptions>): unknown[] => {
      const adapter = definition.create({ host: 'box', redactor: stars, ...options });
      return [call('Ask', { tool: 'T', prompt: 'x' }), tool].map(
        (payload) => adapter.handle(payload)[0]?.event.capture,
      );
    };
    expect(levels({})).toEqual(['redacted', 'metadata']);
    expect(levels({ ceiling: 'metadata' })).toEqual(['metadata', 'metadata']);
    expect(levels({ ceiling: 'none' })).toEqual(['none', 'none']);
    expect(levels({ ceilings: { tool: 'full' } })).toEqual(['redacted', 'full']);
    expect(levels({ ceiling: 'full', ceilings: { attention: 'metadata' } })).toEqual([
      'metadata',
      'full',
    ]);
  });

  it.each([
    ['full', 'redacted', 'redacted'],
    ['full', 'metadata', 'metadata'],
    ['redacted', 'full', 'redacted'],
    ['redacted', 'metadata', 'metadata'],
    ['redacted', 'none', 'none'],
    ['metadata', 'full', 'metadata'],
    ['none', 'full', 'none'],
  ] as const)(
    'adapter accepts a call that was read at %s under %s, emits it at %s and keeps its digest [B-191]',
    (reading, accepting, capture) => {
      const reader = testAdapter({ ceiling: reading });
      const [own] = reader.handle(tool);
      const adapter = testAdapter({ ceiling: accepting });
      const [wire] = adapter.place(adapter.parse(stored(reader.read(tool))));
      expect([wire?.event.capture, wire?.event.data?.args_digest]).toEqual([
        capture,
        capture === 'none' ? undefined : own?.event.data?.args_digest,
      ]);
      expect(wire?.json).not.toContain('secret');
    },
  );

  it('adapter obeys its levels in Events that no hook reports, and a lower level of one call [B-191]', () => {
    const hook = hooksOf(testAdapter({ ceilings: { run: 'none', tool: 'none' } }));
    for (const { type, capture, data } of ['Prompt', 'Tool', 'Ask', 'End'].flatMap((name) =>
      hook(name, { tool: 'T' }),
    )) {
      const isNone = /^(?:x\.testy\.)?(?:run|tool)\./.test(type);
      expect([type, capture, data === undefined]).toEqual([
        type,
        isNone ? 'none' : 'metadata',
        isNone,
      ]);
    }
    const adapter = testAdapter({ ceiling: 'full', ceilings: { session: 'metadata' } });
    const captures = ['Tool', 'Start']
      .flatMap((name) =>
        adapter.handle(call(name, { tool: 'T', input: { a: 'b' } }), { ceiling: 'redacted' }),
      )
      .map(({ event }) => event.capture);
    expect(captures).toEqual(['redacted', 'metadata']);
  });

  it('adapter leaves out a word that looks like a secret', () => {
    const planted = ['ghp', 'a1B2c3D4e5F6g7H8i9J0k1L2m3N4o5P6q7R8'].join('_');
    const model = (value: string): unknown =>
      testAdapter().handle(call('Start', { model: value }))[0]?.json;
    expect(model('claude-sonnet-4-5-20250929')).toContain('claude-sonnet-4-5-20250929');
    // Twice, because recent words are remembered.
    expect([model(planted), model(planted)].join()).not.toContain(planted);
  });
});

describe('a payload', () => {
  const nested = (depth: number): unknown =>
    Array.from({ length: depth }).reduce((value: unknown) => [value], 1);

  it.each([
    [null, '$'],
    [[], '$'],
    [{}, '$.session_id'],
    [{ session_id: 's' }, '$.hook_event_name'],
    [{ session_id: 5, hook_event_name: 'Done' }, '$.session_id'],
    [
      { session_id: 'x'.repeat(MAX_IDENTIFIER_LENGTH + 1), hook_event_name: 'Done' },
      '$.session_id',
    ],
    [call('Tool', { tool: { secret: 'hunter2' } }), '$.tool'],
    [call('Tool', { tool: 'T', id: 7 }), '$.id'],
    [call('Tool', { tool: 'T', input: nested(MAX_PAYLOAD_DEPTH + 1) }), '$.input'],
    [call('Tool', { tool: 'T', input: { f: () => 1 } }), '$.input'],
    [
      Object.assign(Object.create({ session_id: 's' }) as object, { hook_event_name: 'Done' }),
      '$.session_id',
    ],
  ])(
    'adapter rejects an invalid payload with its place and without its content: %#',
    (payload, path) => {
      const adapter = testAdapter();
      expect(() => adapter.handle(payload)).toThrow(
        expect.objectContaining({
          name: 'AdapterError',
          code: 'invalid-payload',
          path,
          message: expect.not.stringContaining('hunter2') as string,
        }),
      );
      expect(adapter.knows('s')).toBe(false);
    },
  );

  it('adapter accepts hostile names and replaces half characters', () => {
    const adapter = testAdapter({ ceiling: 'full' });
    const [hostile] = adapter.handle(
      parsePayload(
        '{"session_id":"__proto__","hook_event_name":"Tool","tool":"constructor","input":{"__proto__":{"x":1},"toString":null}}',
      ),
    );
    expect(hostile?.json).toContain('"args":{"__proto__":{"x":1},"toString":null}');
    const [halves] = adapter.handle({
      session_id: 's\ud83d',
      hook_event_name: 'Tool',
      tool: 't\udc00',
      input: { '\ud83d': 'x\ud83d' },
    });
    expect([halves?.event.session, halves?.event.subject, halves?.event.data?.args]).toEqual([
      's\ufffd',
      't\ufffd',
      { '\ufffd': 'x\ufffd' },
    ]);
    expect(types(hooksOf()('constructor'))).toEqual(['x.testy.session.constructor']);
  });

  it('adapter keeps every digit of a number that JavaScript would round', () => {
    const text = (id: string): string =>
      `{"session_id":"s","hook_event_name":"Tool","tool":"T","input":{"id":${id},"small":5e-3,"list":[${id}, 12]}}`;
    const made = (id: string): AepEvent | undefined =>
      testAdapter({ ceiling: 'full' }).handle(parsePayload(text(id)))[0]?.event;
    for (const id of ['1497549923779084388', '-1497549923779084390', '1e400']) {
      expect(made(id)?.data?.args).toEqual({ id, small: 0.005, list: [id, 12] });
    }
    expect(made('1497549923779084388')?.data?.args_digest).not.toBe(
      made('1497549923779084390')?.data?.args_digest,
    );
    for (const id of ['9007199254740991', '0.1234567890123456789', '9007199254740992']) {
      expect(made(id)?.data?.args).toMatchObject({ id: Number(id) });
    }
    expect(
      hooksOf(testAdapter({ ceiling: 'full' }))('Tool', {
        tool: 'T',
        input: { big: 2n ** 64n, endless: Infinity },
      })[0]?.data?.args,
    ).toEqual({ big: '18446744073709551616', endless: 'Infinity' });
  });
});

describe('a call with a key', () => {
  it('adapter makes Events with the same ids each time', () => {
    const record = testAdapter().read(call('Two'), { idempotencyKey: KEY });
    expect(
      testAdapter()
        .place(record)
        .map(({ event }) => event.id),
    ).toEqual([KEY, '01ARZ3NDEKTSV4RRFFQ69G5FAW']);
    expect(testAdapter().place(testAdapter().parse(stored(record)))).toEqual(
      testAdapter().place(record),
    );
    expect(testAdapter().identify(record)).toEqual({
      source: 'aep://box/agent/testy/session/s',
      id: KEY,
    });
    expect(
      testAdapter().identify(testAdapter().read(call('Agent'), { idempotencyKey: KEY })),
    ).toEqual({
      source: 'aep://box/agent/testy',
      id: KEY,
    });
    expect(testAdapter().identify(testAdapter().read(call('Two')))).toBeUndefined();
  });

  it.each(['', 'k', KEY.toLowerCase(), `${KEY}0`, `8${KEY.slice(1)}`, `${KEY}\n`])(
    'adapter rejects a key that is not a ULID: %j',
    (key) => {
      expect(() => testAdapter().read(call('Two'), { idempotencyKey: key })).toThrow(
        expect.objectContaining({ code: 'invalid-key' }),
      );
    },
  );
});

describe('an Event that does not come from a hook', () => {
  it('createEvent uses the next position and changes the session [T-118]', () => {
    const adapter = testAdapter({ ceiling: 'redacted' });
    hooksOf(adapter)('Tool', { tool: 'T', id: 'c' });
    const [asked] = adapter.handle(call('Ask', { tool: 'T', id: 'c' }), {
      isWaiting: true,
      expiresAt: 0,
    });
    expect(asked?.event.data).toMatchObject({
      respond_via: ['control'],
      expires_at: '1970-01-01T00:00:00.000Z',
    });
    const request = asked?.event.id ?? '';
    expect(adapter.requests('s')).toMatchObject([{ id: request, kind: 'permission' }]);
    const made = [
      adapter.createEvent('s', { type: 'control.accepted', cause: 'cmd-1' }),
      adapter.createEvent('s', {
        type: 'attention.answered',
        subject: request,
        cause: 'cmd-1',
        data: { answer: { option: 'deny', text: 'not now' }, via: 'control' },
      }),
      adapter.createEvent('s', {
        type: 'attention.resolved',
        subject: request,
        cause: 'cmd-1',
        data: { resolution: 'answered' },
      }),
    ];
    expect(made.map(({ event }) => [event.type, event.seq, event.capture, event.data])).toEqual([
      ['control.accepted', 2, 'metadata', undefined],
      [
        'attention.answered',
        3,
        'redacted',
        { answer: { option: 'deny', text: '***' }, via: 'control' },
      ],
      ['attention.resolved', 4, 'metadata', { resolution: 'answered' }],
    ]);
    for (const { json, event } of made) expect(parseEvent(json).event).toEqual(event);
    expect(adapter.requests('s')).toEqual([]);
    expect(types(hooksOf(adapter)('ToolDone', { tool: 'T', id: 'c' }))).toEqual(['tool.completed']);
  });

  it('createEvent rejects a session that is not in memory', () => {
    expect(() => testAdapter().createEvent('s', { type: 'control.accepted', cause: 'c' })).toThrow(
      expect.objectContaining({ code: 'unknown-session' }),
    );
    expect(testAdapter().requests('s')).toEqual([]);
  });
});

describe('a restored session', () => {
  it('restore continues at the last position, with the first source, without Events of other agents [E-132]', async () => {
    const before = hooksOf(testAdapter({ host: 'old name' }))('Start');
    const adapter = testAdapter({ host: 'new-name' });
    await adapter.restore('s', [...before, { ...before[0]!, agent: 'other', seq: 41 }]);
    expect(hooksOf(adapter)('Prompt')[0]).toMatchObject({ source: before[0]?.source, seq: 1 });
  });

  it('restore changes nothing if its stream fails', async () => {
    const adapter = testAdapter();
    async function* broken(): AsyncGenerator<AepEvent> {
      yield await Promise.resolve(hooksOf()('Start')[0]!);
      throw new Error('gone');
    }
    await expect(adapter.restore('s', broken())).rejects.toThrow('gone');
    expect(adapter.knows('s')).toBe(false);
  });

  it('adapter forgets the session that was quiet for longest', () => {
    const adapter = testAdapter({ maxSessions: 2 });
    for (const session_id of ['a', 'b', 'a', 'c']) {
      adapter.handle({ session_id, hook_event_name: 'Start' });
    }
    expect(['a', 'b', 'c'].map((session) => adapter.knows(session))).toEqual([true, false, true]);
    adapter.forget('a');
    expect(adapter.knows('a')).toBe(false);
  });

  it('restoring a session does not evict one that is about to get a call', async () => {
    const adapter = testAdapter({ maxSessions: 2 });
    for (const session_id of ['a', 'b']) adapter.handle({ session_id, hook_event_name: 'Start' });
    expect(adapter.knows('a')).toBe(true);
    await adapter.restore('c', []);
    expect(['a', 'b'].map((session) => adapter.knows(session))).toEqual([true, false]);
  });
});

describe('a definition', () => {
  it.each([[{ agent: 'My Agent', hooks: {} }, '$.agent']])(
    'defineAdapter rejects a table that cannot work: %j',
    (spec, path) => {
      expect(() => defineAdapter(spec)).toThrow(
        expect.objectContaining({ code: 'invalid-definition', path }),
      );
    },
  );

  it.each([
    [{ ceiling: 'all' }],
    [{ ceilings: { tool: 'all' } }],
    [{ maxSessions: 0 }],
    [{ maxContentBytes: -1 }],
    [{ host: '' }],
  ])('create rejects invalid options: %j', (options) => {
    expect(() => testAdapter(options as Partial<AdapterOptions>)).toThrow(RangeError);
  });

  it('adapter reads session, hook, run and time as its definition says', () => {
    const adapter = defineAdapter({
      agent: 'a',
      hooks: {},
      session: (payload) => payload.thread,
      hook: (payload) => payload.type,
      run: (given) => given.token('turn'),
      time: (given) => Date.parse(given.text('at') ?? ''),
    }).create({ host: 'box', now: () => 5000 });
    const [event] = adapter.handle({
      thread: 't',
      type: 'turn-done',
      turn: 'r',
      at: '2026-01-02T03:04:05.678Z',
    });
    expect(event?.event).toMatchObject({
      session: 't',
      run: 'r',
      type: 'x.a.session.turn_done',
      time: '2026-01-02T03:04:05.678Z',
    });
    expect(adapter.handle({ thread: 't', type: 'x', at: 'yesterday' })[0]?.event.time).toBe(
      '1970-01-01T00:00:05.000Z',
    );
  });
});

it('a record tells whether it is dropped first, and whether it may make no Event', () => {
  const hooks = definition.hooks.filter((hook) => !['Form', 'Filled'].includes(hook));
  const read = (hook: string): ReturnType<ReturnType<typeof testAdapter>['read']> =>
    testAdapter().read(call(hook, { tool: 'T', ids: [], subagent: 'h' }));
  expect(hooks.filter((hook) => isExpendable(read(hook)))).toEqual([
    'Tool',
    'ToolDone',
    'Subagent',
    'SubagentDone',
    'Agent',
    'Two',
    'Nothing',
  ]);
  expect(hooks.filter((hook) => mayBeSilent(read(hook)))).toEqual(['Hint', 'Idle']);
});

it('an adapter answers the calls that ask something, if the decision fits', () => {
  expect(definition.requestHooks).toEqual({ Ask: 'afterwards', Form: 'meanwhile' });
  expect(['Done', 'Ask', 'Form'].map((hook) => definition.terminalPrompt(call(hook)))).toEqual([
    undefined,
    'afterwards',
    undefined,
  ]);
  const form = call('Form', { answerable: true });
  expect(definition.terminalPrompt(form)).toBe('meanwhile');
  expect(definition.output(form, { behavior: 'allow', values: { 1: 'a' } })).toBe('{"1":"a"}');
  for (const payload of [call('Done'), call('Form'), form]) {
    expect(() => definition.output(payload, { behavior: 'allow' })).toThrow(AdapterError);
  }
  // The terminal shows this question at the same time, so it does not expire.
  expect(
    testAdapter().handle(form, { isWaiting: true, expiresAt: 1 })[0]?.event.data,
  ).toMatchObject({ respond_via: ['control'] });
  expect(
    testAdapter().handle(form, { isWaiting: true, expiresAt: 1 })[0]?.event.data,
  ).not.toHaveProperty('expires_at');
});
