import { describe, expect, it } from 'vitest';

import { EnvelopeError, parseEvent, validateEvent } from '../src/index.js';
import { minimal, thrownBy } from './support.js';

describe('EnvelopeError', () => {
  it('the message for an invalid type names both grammars, and the categories', () => {
    for (const type of ['x.acme.hello', 'hello']) {
      const { message } = thrownBy(() => parseEvent(JSON.stringify({ ...minimal.agent, type })));
      expect(message).toMatch(/ \{category\}\.\{name\} .* agent, session, run, .*, control/);
      expect(message).toContain('x.{vendor}.{category}.{name}');
    }
  });

  it('EnvelopeError has the code, path, section and message of its issue', () => {
    const error = thrownBy(() => parseEvent(JSON.stringify({ ...minimal.agent, seq: 1 })));
    expect(error).toBeInstanceOf(Error);
    expect(error).toBeInstanceOf(EnvelopeError);
    expect(error.name).toBe('EnvelopeError');
    expect(error).toMatchObject(validateEvent({ ...minimal.agent, seq: 1 })!);
  });
});
