import { buildWire, withoutHanging } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it } from 'vitest';

import { checkAnswer, createDispatcher, createInbox } from '../../src/control/index.js';
import { commandOf, CORE, requestOf } from './support.js';

it('the inbox distinguishes source and id, wherever one ends', () => {
  fakeClock();
  let decided = 0;
  const inbox = createInbox({
    accepts: CORE,
    owns: () => true,
    decide: () => {
      decided++;
      return { type: 'accepted' };
    },
    createAck: () => buildWire({ type: 'control.accepted', data: undefined }),
    emit: () => undefined,
  });
  for (const [source, id] of [
    ['aep:ab', 'c'],
    ['aep:a', 'bc'],
    ['aep:a', '6:aep:abc'],
    ['aep:', 'abc'],
  ]) {
    inbox.receive(commandOf({ source, id }));
  }
  expect(decided).toBe(4);
});

it('checkAnswer takes linear time for a long answer', () => {
  const fields = Array.from({ length: 200_000 }, (_, i) => ({
    id: `f${String(i)}`,
    type: 'select',
    multi: true,
    label: 'F',
    choices: [{ id: 'a', label: 'A' }],
  }));
  const values = Object.fromEntries(fields.map(({ id }) => [id, ['a', 'a']]));
  const request = { ...requestOf({}).event, data: { kind: 'form', prompt: 'p', fields } };
  expect(withoutHanging(() => checkAnswer(request, { values })).type).toBe('valid');
});

it("the dispatcher's errors contain no content", () => {
  const dispatcher = createDispatcher({ source: 'aep://d/agent/d', agent: 'd' });
  try {
    dispatcher.command('control.cancel', {
      session: 's',
      capture: 'metadata',
      data: { scope: 'session', reason: 'hunter2' },
    });
    expect.unreachable();
  } catch (error) {
    expect(String(error)).not.toContain('hunter2');
  }
});
