import { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/internal';
import { describe, expect, it } from 'vitest';

import {
  MAX_SUBJECT_LENGTH,
  MAX_SUBJECT_WORDS,
  validateIdentifier,
  validateSubject,
} from '../src/check-input.js';
import { collect, emitAny, rejection, thrownCode } from './support.js';

describe('an identifier', () => {
  it.each(['a', 'a/b', '日本', 'a b', '👩‍👩‍👧', '..', 'x'.repeat(MAX_IDENTIFIER_LENGTH)])(
    'an identifier may be %j',
    (value) => {
      expect(validateIdentifier('run', value)).toBe(value);
    },
  );

  it.each([
    '',
    ' ',
    '\t',
    'a\nb',
    'a\rb',
    'a\u0000b',
    'a\u001b[2J',
    'a\u007f',
    'a\u0085b',
    'a\u2028b',
    'a\u202eb',
    'a\u2066b',
    '\ufeffa',
    '\ud83d',
    'x'.repeat(MAX_IDENTIFIER_LENGTH + 1),
    5,
    null,
    {},
    ['a'],
    { toString: () => 'a' },
  ])('an identifier is not %j', (value) => {
    expect(thrownCode(() => validateIdentifier('run', value))).toBe('invalid-identifier');
  });

  it('emitter checks subject, run, step, cause and session as identifiers, and sends nothing invalid', async () => {
    const { emitter, events } = collect({ epochs: 'clock' });
    const session = await emitter.session();
    for (const name of ['subject', 'run', 'step', 'cause']) {
      for (const value of ['', 'a\nb', '\ud83d', 'x'.repeat(5000), 7]) {
        expect(
          thrownCode(() => emitAny(session, 'progress.status', { [name]: value })),
          name,
        ).toBe('invalid-identifier');
      }
    }
    for (const name of ['', 'a\nb', '\ud83d', 'x'.repeat(513)]) {
      expect(await rejection(emitter.session(name))).toBe('invalid-identifier');
    }
    expect(await events()).toEqual([]);
  });
});

describe('a subject', () => {
  it('a subject is an identifier, and not a sentence [E-014]', async () => {
    const { emitter, events } = collect({ ceiling: 'none' });
    const session = await emitter.session();
    const texts = [
      'please delete all the files in my home folder',
      `${'word '.repeat(MAX_SUBJECT_WORDS)}more`,
      'x'.repeat(MAX_SUBJECT_LENGTH + 1),
      'first line\nsecond line',
    ];
    for (const subject of texts) {
      expect(thrownCode(() => session.emit('progress.status', { subject }))).toBe(
        'invalid-identifier',
      );
    }
    expect(await events()).toEqual([]);
  });

  it.each([
    'Bash',
    'mcp__server__tool',
    'src/My Documents/a file.txt',
    'https://example.org/a?b=c',
    'x'.repeat(MAX_SUBJECT_LENGTH),
    'a b c d e f g h',
  ])('a subject may be %j [E-013]', (subject) => {
    expect(validateSubject(subject)).toBe(subject);
  });

  it('a subject is never quoted in an error', () => {
    try {
      validateSubject('hunter2\n');
      expect.unreachable();
    } catch (error) {
      expect(String(error)).not.toContain('hunter2');
    }
  });
});
