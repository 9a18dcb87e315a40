import { parseEvent } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { withoutAnswerText } from '../src/stored-command.js';

const command = (type: string, data: object) =>
  buildWire({ type, subject: 'r', seq: undefined, capture: 'full', data });

it('a stored answer keeps its option, but not its text', () => {
  const answer = command('control.attention.respond', { answer: { option: 'deny', text: 'No' } });
  expect(withoutAnswerText(answer).event.data).toEqual({ answer: { option: 'deny' } });
});

it('a stored vendor command keeps its members', () => {
  const rewind = command('x.acme.control.rewind', { to: 'checkpoint-3', keep: ['notes'] });
  expect(withoutAnswerText(rewind)).toBe(rewind);
});

it('a stored answer keeps a number beyond the range of a double', () => {
  const { json } = command('control.attention.respond', {
    answer: { text: 'No', values: { n: 22 } },
  });
  const stored = withoutAnswerText(parseEvent(json.replace('"n":22', '"n":1e999')));
  expect(stored.json).toContain('"answer":{"values":{"n":1e999}}');
});
