import { digest, type JsonObject, type JsonValue } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import { lowerData, type Redactor } from '../src/index.js';

/** Replaces `hunter2`, and remembers the longest string it received. */
function testRedactor(secret = 'hunter2'): Redactor & { longest: number } {
  const redactor = {
    longest: 0,
    text(text: string): string {
      redactor.longest = Math.max(redactor.longest, text.length);
      return text.replaceAll(secret, '[R]');
    },
    value: (value: JsonValue) =>
      JSON.parse(JSON.stringify(value).replaceAll(secret, '[R]')) as JsonValue,
  };
  return redactor;
}

const tool = { name: 'Bash' };
const agent = 'my-agent';

describe('a payload that is lowered', () => {
  it.each([
    ['none', undefined],
    ['metadata', { tool, args_digest: digest({ command: 'hunter2' }) }],
    [
      'redacted',
      { tool, args_digest: digest({ command: 'hunter2' }), args_redacted: { command: '[R]' } },
    ],
    ['full', { tool, args_digest: digest({ command: 'hunter2' }), args: { command: 'hunter2' } }],
  ] as const)(
    'shows at %s what belongs to that level, with the digest of the original [B-191, B-192]',
    (level, data) => {
      expect(
        lowerData('tool.requested', { tool, args: { command: 'hunter2' } }, level, {
          agent,
          redactor: testRedactor(),
        }),
      ).toEqual({ capture: level, data });
    },
  );

  it.each<[string, JsonValue, unknown, unknown]>([
    ['args', ['hunter2'], undefined, undefined],
    ['args', 'hunter2', undefined, undefined],
    ['args', null, undefined, undefined],
    ['result', [{ text: 'hunter2' }], '[{"text":"hunter2"}]', '[{"text":"[R]"}]'],
    ['result', 5, '5', '5'],
    ['result', 'hunter2', 'hunter2', '[R]'],
    ['result', null, undefined, undefined],
  ])(
    'lowerData returns %s as the schema allows it for any value of the source: %j [T-189]',
    (name, given, full, redacted) => {
      const lower = (level: 'full' | 'redacted'): JsonObject =>
        lowerData(
          name === 'args' ? 'tool.requested' : 'tool.completed',
          { tool, [name]: given },
          level,
          { agent, redactor: testRedactor() },
        ).data!;
      expect(lower('full')).toEqual({
        tool,
        [`${name}_digest`]: digest(given),
        ...(full === undefined ? {} : { [name]: full }),
      });
      expect(lower('redacted')).toEqual({
        tool,
        [`${name}_digest`]: digest(given),
        ...(redacted === undefined ? {} : { [`${name}_redacted`]: redacted }),
      });
    },
  );

  it('lowerData creates a prompt if a request has none, or only one with content [B-189]', () => {
    const lower = (data: JsonObject, prompt?: string): unknown =>
      lowerData('attention.requested', { kind: 'permission', ...data }, 'metadata', {
        agent,
        subject: 'Bash',
        prompt,
      }).data?.prompt;
    expect(lower({})).toBe('my-agent requests permission: Bash');
    expect(lower({ prompt: 'rm -rf?' })).toBe('my-agent requests permission: Bash');
    expect(lower({ prompt: 'rm -rf?' }, 'my-agent asks 2 questions')).toBe(
      'my-agent asks 2 questions',
    );
  });

  it('lowerData returns metadata and the error if the pipeline fails', () => {
    const failure = new Error('broken');
    const redactor = {
      text: () => {
        throw failure;
      },
      value: () => {
        throw failure;
      },
    };
    const data = { trigger: 'user', prompt: 'x' };
    expect(lowerData('run.started', data, 'redacted', { agent })).toEqual({
      capture: 'metadata',
      data: { trigger: 'user' },
    });
    expect(lowerData('run.started', data, 'redacted', { agent, redactor })).toEqual({
      capture: 'metadata',
      data: { trigger: 'user' },
      failure,
    });
  });
});

describe('a payload that is too large', () => {
  const fit = (
    data: JsonObject,
    level: 'full' | 'redacted' = 'full',
    redactor = testRedactor(),
  ): JsonObject =>
    lowerData('tool.completed', { tool, result: data }, level, {
      agent,
      redactor,
      maxBytes: 262_144,
    }).data!;

  const GAP = '…\n[output truncated]\n…';
  const ends = (character: string) => character.repeat(32_768) + GAP + character.repeat(32_768);

  it('lowerData shortens the longest strings to the same length, and keeps short ones', () => {
    expect(
      fit({ long: 'x'.repeat(200_000), list: ['y'.repeat(100_000), 'short'], n: 5 }).result,
    ).toEqual({ long: ends('x'), list: [ends('y'), 'short'], n: 5 });
    expect(fit({ long: 'x'.repeat(200_000) }).result).toEqual({ long: 'x'.repeat(200_000) });
  });

  it('lowerData measures bytes of JSON', () => {
    for (const text of ['\u0001'.repeat(60_000), '€'.repeat(100_000)]) {
      expect(Buffer.byteLength(JSON.stringify(fit({ text })))).toBeLessThan(262_144);
    }
  });

  it('lowerData never cuts a character in half', () => {
    const [start, end] = ['x'.repeat(32_767), 'z'.repeat(32_767)];
    expect(fit({ text: `${start}😀${'y'.repeat(300_000)}😀${end}` }).result).toEqual({
      text: start + GAP + end,
    });
  });

  it.each(['full', 'redacted'] as const)('a prompt keeps only its start at %s', (level) => {
    const context = { agent, redactor: testRedactor(), maxBytes: 262_144 };
    const { data } = lowerData('run.started', { prompt: 'x'.repeat(300_000) }, level, context);
    expect(data?.prompt).toBe(`${'x'.repeat(65_536)}…`);
  });

  it('lowerData removes content that is too deep for an Event', () => {
    let value: JsonObject = { in: 'deep' };
    for (let level = 0; level < 100; level += 1) value = { in: value };
    expect(JSON.stringify(fit(value))).toContain('…');
    expect(JSON.stringify(fit(value))).not.toContain('deep');
  });

  it('lowerData returns metadata if shortening is not enough', () => {
    expect(Object.keys(fit({ numbers: Array.from({ length: 100_000 }, (_, n) => n) }))).toEqual([
      'tool',
      'result_digest',
    ]);
  });

  it('lowerData keeps no half of a secret at a cut', () => {
    const secret = 'S3CRET'.repeat(100);
    const redactor = testRedactor(secret);
    const offsets = [-599, -300, -1, 0];
    for (const at of [32_768, 49_152].flatMap((cut) => offsets.map((offset) => cut + offset))) {
      const stdout = ['x'.repeat(at), 'y'.repeat(200_000), 'z'.repeat(at)].join(secret);
      const text = JSON.stringify(fit({ stdout }, 'redacted', redactor).result_redacted);
      expect(text.length).toBeGreaterThan(60_000);
      expect(text).not.toMatch(/S3|RET/);
    }
  });

  it.each([
    ['can be redacted whole', 'x'.repeat(600_000), true],
    ['is too long for that', 'x'.repeat(1_100_000), false],
    ['has already lost its middle', `${'x'.repeat(300_000)}\n[output truncated]\n`, false],
  ])('the end of an output that %s is only kept if its start was read too', (_, middle, hasEnd) => {
    const text = (value: string) => (value.startsWith('keys:') ? value.replace('S3', '**') : value);
    const { result_redacted: result } = lowerData(
      'tool.completed',
      { result: `keys:${middle}S3 done` },
      'redacted',
      { agent, redactor: { text, value: (value) => value }, maxBytes: 262_144 },
    ).data!;
    expect(result).toContain(GAP);
    expect((result as string).slice(-7)).toBe(hasEnd ? '** done' : GAP.slice(-7));
  });
});
