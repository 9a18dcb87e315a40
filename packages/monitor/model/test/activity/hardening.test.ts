import type { AepEvent } from '@aepkit/envelope';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { buildActivity, computeStatus } from '../../src/activity/index.js';
import { SOURCE, START, writer } from './events.js';

const TYPES = [
  'session.started',
  'run.started',
  'run.finished',
  'run.failed',
  'tool.requested',
  'tool.failed',
  'attention.requested',
  'attention.answered',
  'x.a.run.usage',
];

it('takes payloads of any form', () => {
  fc.assert(
    fc.property(
      fc.array(
        fc.tuple(
          fc.constantFrom(...TYPES),
          fc.dictionary(
            fc.constantFrom(
              'tool',
              'error',
              'prompt',
              'cost',
              'models',
              'answer',
              'args',
              'respond_via',
              '__proto__',
            ),
            fc.jsonValue(),
          ),
        ),
      ),
      (given) => {
        const event = writer();
        const events = given.map(([type, data]) => event(type, { data: data as never }));
        expect(computeStatus(buildActivity(SOURCE, 's', events), START).state).toBeTypeOf('string');
      },
    ),
  );
});

it('does not grow with the length of a session', () => {
  const size = (turns: number): number => {
    const event = writer();
    const events: AepEvent[] = [];
    for (let turn = 0; turn < turns; turn += 1) {
      const run = `r${turn}`;
      events.push(event('run.started', { run, data: { prompt: 'p'.repeat(5000) } }));
      for (let call = 0; call < 10; call += 1) {
        events.push(
          event('tool.requested', {
            run,
            data: { tool: { name: 'Bash' }, args_digest: `${turn}-${call}` },
          }),
        );
      }
      events.push(event('attention.requested', { data: { prompt: 'p'.repeat(5000) } }));
    }
    return JSON.stringify(buildActivity(SOURCE, 's', events)).length;
  };
  expect(size(400)).toBeLessThan(size(100) * 1.1);
});
