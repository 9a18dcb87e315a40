import { createHash } from 'node:crypto';

import { describe, expect, it } from 'vitest';

import { AccessConfigError, parseTokenFile } from '../src/index.js';
import { tokenLine } from '../src/token-file.js';
import { singleToken } from '../src/tokens.js';

const hashed = (token: string) => `sha256:${createHash('sha256').update(token).digest('hex')}`;

describe('a token file', () => {
  it('has one name, scopes and token per line, and comments', () => {
    const text = [
      '\uFEFF# who   what            secret',
      '',
      'hooks   emit            emit-token-0123456789',
      '\tboard\temit,observe\tobserve-token-0123456789  \r',
      '  # owner',
      `admin   all             ${hashed('all-token-0123456789')}`,
    ].join('\n');
    expect(parseTokenFile(text)).toEqual([
      { name: 'hooks', token: hashed('emit-token-0123456789'), scopes: ['emit'] },
      { name: 'board', token: hashed('observe-token-0123456789'), scopes: ['emit', 'observe'] },
      {
        name: 'admin',
        token: hashed('all-token-0123456789'),
        scopes: ['emit', 'observe', 'control'],
      },
    ]);
  });

  it('has the limits that tokenLine wrote, whatever characters a session has', () => {
    const entry = {
      name: 'ci',
      token: 'emit-token-0123456789',
      scopes: ['emit'],
      only: { agent: ['codex'], session: ['a,b =%\nroot all x', 'ü'] },
      expiresAt: 86_400_000,
      rate: 5,
    } as const;
    expect(parseTokenFile(tokenLine(entry))).toEqual([{ ...entry, token: hashed(entry.token) }]);
    expect(tokenLine(entry)).not.toContain(entry.token);
  });

  it('has the prefixes that tokenLine wrote, without a final slash', () => {
    const only = { sessionPrefixes: ['cust-7/', 'a,b =%2F', 'ü/x'] };
    const line = tokenLine({ name: 'ci', token: 'emit-token-0123456789', scopes: ['emit'], only });
    expect(parseTokenFile(line)[0]?.only).toEqual({
      sessionPrefixes: ['cust-7', 'a,b =%2F', 'ü/x'],
    });
  });

  it.each(['', 'a,', '/', '%2F', '/a', 'a//', 'a/*', 'a%00', 'a'.repeat(513)])(
    'refuses prefix=%s',
    (value) => {
      const line = `ci emit emit-token-0123456789 prefix=${value}`;
      expect(() => parseTokenFile(line)).toThrow(/^line 1: a (prefix must|restriction needs)/);
    },
  );

  it('may be empty', () => {
    expect(parseTokenFile('')).toEqual([]);
    expect(parseTokenFile('\n# nobody\n')).toEqual([]);
  });

  it.each([
    ['hooks emit secret-token-0123456789 agent=a agent=b', 'invalid-line', 1],
    ['hooks emit secret-token-0123456789 agents=a', 'invalid-line', 1],
    ['hooks emit secret-token-0123456789 agent=', 'invalid-limit', 1],
    ['hooks emit secret-token-0123456789 session=a*', 'invalid-limit', 1],
    ['hooks emit secret-token-0123456789 expires=1', 'invalid-limit', 1],
    ['hooks emit secret-token-0123456789 rate=0', 'invalid-limit', 1],
    ['hooks emit', 'invalid-line', 1],
    ['ok emit good-token-0123456789\nhooks', 'invalid-line', 2],
    ['hooks emit secret-token-0123456789 # mine', 'invalid-line', 1],
    ['hooks emit, observe secret-token-0123456789', 'invalid-line', 1],
    ['hooks emit,, secret-token-0123456789', 'invalid-scope', 1],
    ['hooks Emit secret-token-0123456789', 'invalid-scope', 1],
    ['hooks emit,all secret-token-0123456789', 'invalid-scope', 1],
    ['hooks __proto__ secret-token-0123456789', 'invalid-scope', 1],
    ['hooks owner secret-token-0123456789', 'invalid-scope', 1],
    ['hooks emit,owner secret-token-0123456789', 'invalid-scope', 1],
    ['\n\nhooks emit secret-secret-1', 'invalid-token', 3],
    ['hooks emit sécret-token-0123456789', 'invalid-token', 1],
    [`hooks emit ${'x'.repeat(1025)}`, 'invalid-token', 1],
    ['ho/oks emit secret-token-0123456789', 'invalid-name', 1],
    ['anonymous emit secret-token-0123456789', 'invalid-name', 1],
    [`${'n'.repeat(65)} emit secret-token-0123456789`, 'invalid-name', 1],
    [
      'a emit secret-token-0123456789\n#\na emit secret-token-9876543210 person=kim',
      'duplicate-name',
      3,
    ],
    ['a emit secret-token-0123456789\nb emit secret-token-0123456789', 'duplicate-token', 2],
    [
      `a emit secret-token-0123456789\nb emit ${hashed('secret-token-0123456789')}`,
      'duplicate-token',
      2,
    ],
  ])('%j is rejected with %s on line %i, without a secret in the error', (text, code, line) => {
    let caught: unknown;
    try {
      parseTokenFile(text);
    } catch (error) {
      caught = error;
    }
    expect(caught).toBeInstanceOf(AccessConfigError);
    const error = caught as AccessConfigError;
    expect([error.code, error.line]).toEqual([code, line]);
    expect(error.message).not.toMatch(/secret|sécret|xxxx|nnnn/);
    expect(error.message).toContain(`line ${line}`);
  });
});

describe('a single token', () => {
  it('has all scopes and is stored as a hash', () => {
    expect(singleToken('all-token-0123456789')).toEqual({
      name: 'default',
      token: hashed('all-token-0123456789'),
      scopes: ['emit', 'observe', 'control'],
    });
  });

  it('is rejected if it is too short or invalid', () => {
    for (const token of [
      '',
      'x'.repeat(15),
      'white space 0123456789',
      'tab\tin-token-0123456789',
    ]) {
      expect(() => singleToken(token)).toThrow(
        expect.objectContaining({ code: 'invalid-token' }) as Error,
      );
    }
    expect(() => singleToken('x'.repeat(16))).not.toThrow();
  });
});

it('a comment cannot hide the tokens of a file whose lines end in CR alone', () => {
  const lines = ['# who what secret', 'hooks emit emit-token-0123456789', ''];
  expect(() => parseTokenFile(lines.join('\r'))).toThrow('line 1: has a lone CR');
  expect(parseTokenFile(lines.join('\r\n'))).toHaveLength(1);
});
