import { buildEvent } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { MAX_COMMANDS } from '../../src/control/correlation.js';
import { createCorrelation } from '../../src/control/index.js';
import { commandOf } from './support.js';

const command = commandOf({
  id: 'c1',
  type: 'control.attention.respond',
  subject: 'r1',
  data: { answer: { option: 'a' } },
}).event;
const event = (type: string, id: string, cause?: string, session = 's1') =>
  buildEvent({ type, id, cause, session, data: undefined });

describe('a correlation', () => {
  it.each([
    ['the command', 'c1', { command: 'c1', role: 'outcome', via: 'command' }],
    ['its ack', 'k1', { command: 'c1', role: 'outcome', via: 'ack' }],
  ])(
    'Correlation finds the command of an outcome whose cause is %s [C-059, C-058]',
    (_, cause, link) => {
      const correlation = createCorrelation();
      correlation.push(command);
      expect(correlation.push(event('control.accepted', 'k1', 'c1'))).toEqual({
        command: 'c1',
        role: 'ack',
        via: 'command',
      });
      expect(correlation.push(event('run.cancelled', 'o1', cause))).toEqual(link);
    },
  );

  it.each(['c1', 'k1'])(
    'Correlation connects attention.answered, caused by %s, only to attention.resolved [C-059, C-051]',
    (cause) => {
      const correlation = createCorrelation();
      correlation.push(command);
      correlation.push(event('control.accepted', 'k1', 'c1'));
      correlation.push(event('attention.answered', 'a1', cause));
      expect(correlation.push(event('attention.resolved', 'd1', 'a1'))).toEqual({
        command: 'c1',
        role: 'outcome',
        via: 'answered',
      });
      expect(correlation.push(event('tool.requested', 't1', 'a1'))).toBeUndefined();
      expect(correlation.push(event('attention.resolved', 'd2', 'd1'))).toBeUndefined();
    },
  );

  it('Correlation does not follow the outcome of an outcome', () => {
    const correlation = createCorrelation();
    correlation.push(command);
    correlation.push(event('progress.status', 'p1', 'c1'));
    expect(correlation.push(event('progress.status', 'p2', 'p1'))).toBeUndefined();
  });

  it('Correlation stays within the addressed session', () => {
    const correlation = createCorrelation();
    correlation.push(command);
    expect(correlation.push(event('control.accepted', 'k1', 'c1', 's2'))).toBeUndefined();
    expect(correlation.push(event('run.cancelled', 'o1', 'c1', 's2'))).toBeUndefined();
    expect(correlation.push(event('run.cancelled', 'o1', 'k1'))).toBeUndefined();
  });

  it('Correlation ignores causes that are not commands', () => {
    const correlation = createCorrelation();
    expect(correlation.push(event('run.cancelled', 'o1', 'c1'))).toBeUndefined();
    expect(correlation.push(event('control.accepted', 'k1', 'c1'))).toBeUndefined();
    expect(correlation.push(event('run.cancelled', 'o2', 'k1'))).toBeUndefined();
    expect(
      correlation.push(
        buildEvent({
          type: 'agent.idle',
          session: undefined,
          seq: undefined,
          data: undefined,
          cause: 'c1',
        }),
      ),
    ).toBeUndefined();
    correlation.push(command);
    expect(correlation.push(commandOf({ cause: 'c1' }).event)).toBeUndefined();
  });

  it('correlation forgets the oldest commands beyond its limit', () => {
    const correlation = createCorrelation();
    const count = MAX_COMMANDS + 5;
    for (let i = 0; i < count; i++) {
      correlation.push(commandOf({ id: `c${String(i)}` }).event);
      correlation.push(
        buildEvent({
          type: 'control.accepted',
          id: `k${String(i)}`,
          cause: `c${String(i)}`,
          data: undefined,
        }),
      );
    }
    const found = Array.from({ length: count }, (_, i) =>
      correlation.push(
        buildEvent({ type: 'progress.status', cause: `k${String(i)}`, data: undefined }),
      ),
    );
    expect(found.map((link) => link !== undefined)).toEqual(found.map((_, i) => i >= 5));
  });
});
