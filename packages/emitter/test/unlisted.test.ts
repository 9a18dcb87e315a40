// The ceiling covers whatever a caller puts into `data`, whether or not a schema lists it.
import { CAPTURES } from '@aepkit/envelope';
import { gate } from '@aepkit/taxonomy';
import { describe, expect, it, vi } from 'vitest';

import { emitFromModel, type EmitterIssue, type EmitterOptions } from '../src/index.js';
import { collect, emitAny, redactorOf } from './support.js';

const OWN_TYPE = 'x.shop.message.sent';
const TEXT = 'the merger, DB_PASSWORD=tiger-42-x';
const REDACTED = 'the merger, DB_PASSWORD=[REDACTED:secret]';
const tool = { name: 'Bash' };

/** Emits one Event, and returns it along with the messages for `onIssue`. */
async function emitOne(type: string, emission: object, options: Partial<EmitterOptions> = {}) {
  const issues: EmitterIssue[] = [];
  const { emitter, transport } = collect({ onIssue: (issue) => issues.push(issue), ...options });
  emitAny(await emitter.session(), type, emission);
  await emitter.flush();
  const wire = transport.events.at(-1)!;
  const { capture = 'metadata', data } = wire.event;
  return { wire, capture, data, issues: issues.map(({ error }) => (error as Error).message) };
}

const broken = redactorOf(() => {
  throw new Error('broken');
});

describe('a type without a schema', () => {
  const PAYLOADS = {
    none: ['none', undefined],
    stripped: ['metadata', { bytes: 5 }],
    declared: ['metadata', { text: REDACTED, bytes: 5 }],
    redacted: ['redacted', { text: REDACTED, bytes: 5 }],
    full: ['full', { text: TEXT, bytes: 5 }],
  };

  it.each([
    [undefined, ['none', 'stripped', 'redacted', 'full']],
    ['none', ['none', 'none', 'none', 'none']],
    ['metadata', ['none', 'declared', 'declared', 'declared']],
    ['redacted', ['none', 'stripped', 'redacted', 'redacted']],
    ['full', ['none', 'stripped', 'redacted', 'full']],
  ] as const)('with capture %s, the four ceilings give %j', async (capture, outcomes) => {
    for (const [index, ceiling] of CAPTURES.entries()) {
      const emission = { capture, data: { text: TEXT, bytes: 5 } };
      const sent = await emitOne(OWN_TYPE, emission, { ceiling });
      expect([sent.capture, sent.data], ceiling).toEqual(PAYLOADS[outcomes[index]!]);
    }
  });

  it.each(['redacted', 'full'] as const)(
    'text sent at %s is withheld from a reader at metadata',
    async (ceiling) => {
      const { wire } = await emitOne(OWN_TYPE, { data: { text: TEXT } }, { ceiling });
      expect(wire.json).toContain('the merger');
      expect(gate(wire, 'metadata').json).not.toContain('the merger');
    },
  );

  it('at metadata, text is stripped from nested values, lists and names', async () => {
    const data = {
      lines: [{ sku: 'a', count: 2 }, { count: 1 }],
      mixed: [1, ['two'], 3],
      sizes: [1, 2],
      hits: { 'the merger': 4, 'kim@example.com': 2, total: 6, last: null },
      password: 123_456,
      [`AKIA${'Q'.repeat(16)}`]: true,
    };
    expect((await emitOne(OWN_TYPE, { data })).data).toEqual({
      lines: [{ count: 2 }, { count: 1 }],
      sizes: [1, 2],
      hits: { total: 6, last: null },
    });
  });

  it.each([
    ['metadata', { bytes: 5 }],
    ['full', { 'the merger': 5 }],
    ['full', { password: 123_456 }],
  ])('under the ceiling full, the label is %s for %j', async (capture, data) => {
    expect(await emitOne(OWN_TYPE, { data }, { ceiling: 'full' })).toMatchObject({ capture, data });
  });

  it("a model's text is content, and a model can't declare it to be metadata", async () => {
    const { emitter, events } = collect({ onIssue: () => undefined });
    const session = await emitter.session();
    const input = { type: 'x.aepkit.message.sent', data: { text: TEXT, bytes: 5 } };
    emitFromModel(session, input);
    expect(() => emitFromModel(session, { ...input, capture: 'metadata' })).toThrow(/only have/);
    expect((await events()).map(({ data }) => data)).toEqual([{ bytes: 5 }]);
  });

  it("text that's too large is truncated, or else dropped, but never sent as metadata", async () => {
    const options = { ceiling: 'full', maxEventBytes: 2048 } as const;
    const long = await emitOne(OWN_TYPE, { data: { text: 'a'.repeat(4096) } }, options);
    expect([long.capture, long.data?.text]).toEqual(['full', expect.stringMatching(/^a+…$/)]);

    // The payload fits, but not with its envelope.
    const tight = await emitOne(OWN_TYPE, { data: { text: 'a'.repeat(2000), n: 1 } }, options);
    expect([tight.capture, tight.data]).toEqual(['metadata', { n: 1 }]);
    expect(tight.issues).toEqual([expect.stringContaining('cut to fit')]);
  });

  it.each([undefined, 'metadata'])(
    'with capture %s, nothing gets past a redactor that throws',
    async (capture) => {
      const options = { ceiling: 'redacted', redactor: broken } as const;
      const sent = await emitOne(OWN_TYPE, { capture, data: { text: TEXT } }, options);
      expect([sent.capture, sent.data, sent.issues]).toEqual(['metadata', {}, ['broken']]);
    },
  );
});

describe('the notice about stripped text', () => {
  it('each type gets one warning on the console, with both remedies', async () => {
    using warn = vi.spyOn(console, 'warn').mockReturnValue();
    const session = await collect({ agent: 'notice-test' }).emitter.session();
    for (const type of [OWN_TYPE, OWN_TYPE, 'x.shop.state.saved'] as const) {
      session.emit(type, { data: { text: TEXT } });
    }
    expect(warn.mock.calls).toEqual([
      [expect.stringMatching(/message\.sent .*\{ message: 'redacted' \}.*capture: 'metadata'/)],
      [expect.stringMatching(/state\.saved .*\{ state: 'redacted' \}/)],
    ]);
  });

  it("the remedy for a vendor's own category works, and only for that vendor", async () => {
    const emission = { data: { text: TEXT } };
    const { issues } = await emitOne('x.shop.order.placed', emission);
    expect(issues).toEqual([expect.stringContaining("{ 'x.shop.order': 'redacted' }")]);

    const options = { ceilings: { 'x.shop.order': 'redacted' } } as const;
    expect((await emitOne('x.shop.order.placed', emission, options)).data).toEqual({
      text: REDACTED,
    });
    expect((await emitOne('x.other.order.placed', emission, options)).data).toEqual({});
  });

  it('without a redactor, the remedy is the ceiling full', async () => {
    const options = { ceiling: 'redacted', redactor: false } as const;
    const { data, issues } = await emitOne(OWN_TYPE, { data: { text: TEXT } }, options);
    expect([data, issues]).toEqual([{}, [expect.stringContaining("{ message: 'full' }")]]);
  });

  it.each([
    [{ data: { bytes: 5 } }, 'metadata'],
    [{ data: { text: TEXT }, capture: 'metadata' }, 'metadata'],
    [{ data: { text: TEXT } }, 'redacted'],
    [{ data: { text: TEXT } }, 'none'],
  ] as const)('there is no notice for %j under the ceiling %s', async (emission, ceiling) => {
    expect((await emitOne(OWN_TYPE, emission, { ceiling })).issues).toEqual([]);
  });
});

describe('unknown members of a registered type', () => {
  it.each(['metadata', 'redacted', 'full'] as const)(
    'under the ceiling %s, they stay metadata and are redacted [T-033]',
    async (ceiling) => {
      const data = { tool: { ...tool, host: TEXT }, error: { message: 'No', stack: [TEXT] } };
      const emission = { data, members: { [TEXT]: 1 } };
      const { wire } = await emitOne('tool.failed', emission, { ceiling });
      expect(wire.json).not.toContain('tiger');
      expect(gate(wire, 'metadata').event.data).toEqual({
        tool: { ...tool, host: REDACTED },
        error: { stack: [REDACTED] },
        [REDACTED]: 1,
      });
    },
  );

  it('they are dropped if the redactor throws', async () => {
    const data = { tool, note: TEXT };
    const sent = await emitOne('tool.completed', { data }, { redactor: broken });
    expect([sent.data, sent.issues]).toEqual([{ tool }, ['broken']]);
  });

  it('no redactor changes the members that say where a request can be seen', async () => {
    const members = { 'aepkit.shown_in': 'preview', 'aepkit.preview': 'ab12' };
    const emission = { data: { kind: 'permission', prompt: 'Pay?' }, members };
    const sent = await emitOne('attention.requested', emission, { redactor: broken });
    expect(sent.data).toMatchObject(members);
  });
});

it.each(['metadata', 'redacted', 'full'] as const)(
  "under the ceiling %s, the emitter's own vendor Events keep their members at metadata",
  async (ceiling) => {
    const onIssue = vi.fn();
    const { emitter, events } = collect({ ceiling, onIssue });
    const run = (await emitter.session()).startRun();
    const model = 'us.anthropic.claude-sonnet-4-5-20250929-v1:0';
    const callId = 'toolu_01A09q90qw90lq917835lq9';
    run.usage({ model, inputTokens: 9, outputTokens: 2, cacheReadTokens: 1, costUsd: 0.5 });
    run.startTool('mcp__vault__get_secret', {}, callId);
    run.finish();

    const vendorEvents = (await events()).filter(({ type }) => type.startsWith('x.'));
    expect(vendorEvents.map(({ capture }) => capture)).toEqual([undefined, undefined]);
    expect(vendorEvents.map(({ data }) => data)).toEqual([
      {
        models: [{ model, requests: 1, input: 9, output: 2, cache_read: 1 }],
        cost: { currency: 'USD', total: 0.5 },
      },
      { tool: { name: 'mcp__vault__get_secret', call_id: callId }, inferred: true },
    ]);
    expect(onIssue).not.toHaveBeenCalled();
  },
);
