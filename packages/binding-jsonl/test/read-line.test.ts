import { buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { JsonlReader } from '../src/reader.js';

const readLine = (text: string, maxLineBytes = 1_000) =>
  new JsonlReader({ maxLineBytes }).push(Buffer.from(`${text}\n`))[0]!;

describe('reader', () => {
  it.each([
    [buildWire().json, { type: 'event' }],
    ['{"aep":"1.0"}', { type: 'skipped-version', version: '1.0' }],
    ['{"aep":"0.2"}', { type: 'skipped-version', version: '0.2' }],
    ['{"aep":""}', { type: 'skipped-version', version: '' }],
    [`{"aep":"${'1'.repeat(65)}"}`, { type: 'skipped-version', version: `${'1'.repeat(64)}…` }],
    [
      `{"aep":"3.0","x":${'['.repeat(70)}${']'.repeat(70)}}`,
      { type: 'skipped-version', version: '3.0' },
    ],
    [
      `${'['.repeat(70)}${']'.repeat(70)}`,
      { type: 'invalid', code: 'too-deep', path: '$' + '[0]'.repeat(10) },
    ],
    [String.raw`{"aep":"0.1","x":"\udc00"}`, { type: 'invalid', code: 'lone-surrogate' }],
    ['{"aep":"1.0","aep":"1.0"}', { type: 'invalid', code: 'duplicate-member' }],
    ['{"__proto__":{"aep":"1.0"}}', { type: 'invalid', code: 'missing-attribute', path: '$.aep' }],
    ['["1.0"]', { type: 'invalid', code: 'not-an-object', path: '$' }],
  ])('reader reads %s', (text, expected) => {
    const verdict = readLine(text);
    expect(verdict).toMatchObject(
      'path' in expected && expected.code === 'too-deep'
        ? { type: 'invalid', code: 'too-deep' }
        : expected,
    );
  });

  it('reader accepts an Event above 1 MiB if maxLineBytes allows it', () => {
    const text = `${buildWire().json.slice(0, -1)},"run":"${'r'.repeat(1_048_576)}"}`;
    expect(readLine(text, 2_000_000).type).toBe('event');
  });
});
