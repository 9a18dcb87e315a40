// Stopping, restarting or falling behind loses and repeats nothing. Each cell is a test between
// real processes: `situations.ts` has the columns, and says what the outcomes mean.
import { hasNats } from '@aepkit/testkit/nats';
import { hasPostgres } from '@aepkit/testkit/postgres';
import { hasQuic } from '@aepkit/testkit/quic';
import { needs } from '@aepkit/testkit/system';
import { it } from 'vitest';

import { type Outcome, type Situation, SITUATIONS } from './situations.js';
import { createStage, type Setup } from './stage.js';

type Table = readonly [columns: Situation[], ...rows: [...Setup, ...(Outcome | '')[]][]];

// prettier-ignore
const SENDING: Table = [
  [                                      'is slow',   'crashes',   'is gone',  'hangs'],
  ['client',   'HTTP',      'collector', 'delivered', 'delivered', 'reported', 'reported'],
  ['client',   'WebSocket', 'collector', 'delivered', 'delivered', 'reported', 'reported'],
  ['client',   'MQTT',      'collector', 'delivered', 'delivered', 'reported', 'reported'],
  ['client',   'Unix',      'collector', 'delivered', 'delivered', 'reported', 'reported'],
  ['client',   'QUIC',      'collector', 'delivered', 'delivered', 'reported', 'reported'],
  ['emitter',  'HTTP',      'collector', 'delivered', 'delivered', 'reported', 'reported'],
  ['emitter',  'WebSocket', 'collector', 'delivered', 'delivered', 'reported', 'reported'],
  ['spooler',  'HTTP',      'collector', 'delivered', 'delivered', 'spooled',  'spooled'],
  ['pusher',   'Unix',      'puller',    'delivered', 'reported',  'reported', 'reported'],
  ['pusher',   'QUIC',      'puller',    'delivered', 'reported',  'reported', 'reported'],
];

// prettier-ignore
const RECEIVING: Table = [
  [                                      'restarts',  'is far ahead', 'outlives it'],
  ['reader',   'HTTP',      'collector', 'delivered'],
  ['reader',   'WebSocket', 'collector', 'delivered'],
  ['reader',   'MQTT',      'collector', 'delivered'],
  ['reader',   'Unix',      'collector', 'delivered'],
  ['reader',   'QUIC',      'collector', 'delivered'],
  ['consumer', 'WebSocket', 'collector', 'delivered', 'delivered'],
  ['consumer', 'WebSocket', 'relay',     'gap',       'delivered'],
  ['consumer', 'WebSocket', 'producer',  'gap',       'delivered'],
  ['consumer', 'pipes',     'producer',  '',          'delivered'],
  ['worker',   'Unix',      'broker',    'delivered', '',             'delivered'],
  ['worker',   'QUIC',      'broker',    'delivered', '',             'delivered'],
];

// prettier-ignore
const WAITING: Table = [
  [                                              'is deployed', 'is killed', 'stays down'],
  ['agent', 'WebSocket', 'relay',                'reached',     'reached',   'reached'],
  ['agent', 'WebSocket', 'createServer',         'reached',     'reached',   'reached'],
  ['agent', 'WebSocket', 'collector',            'reached',     'reached',   'reached'],
  ['agent', 'WebSocket', 'PostgreSQL collector', 'reached',     'reached',   'reached'],
  ['agent', 'WebSocket', 'JetStream collector',  'reached',     'reached',   'reached'],
];

/** These outlast the default timeouts, which takes up to two minutes. */
const SLOW: readonly Situation[] = ['is gone', 'hangs', 'is far ahead', 'stays down'];

const CASES = [SENDING, RECEIVING, WAITING].flatMap(([columns, ...rows]) =>
  rows.flatMap(([program, transport, server, ...outcomes]) =>
    outcomes.map((outcome, at) => [program, transport, server, columns[at]!, outcome] as const),
  ),
);

export function testOutages({ slow }: { readonly slow: boolean }): void {
  needs('signals');
  it.concurrent.for(
    CASES.filter(
      ([, , , situation, outcome]) => outcome !== '' && SLOW.includes(situation) === slow,
    ),
  )(
    '%s over %s, whose %s %s: %s',
    { timeout: 300_000 },
    async ([program, transport, server, situation, outcome], { expect, onTestFinished, skip }) => {
      skip(transport === 'QUIC' && !hasQuic, 'needs npm run build:quic');
      skip(server === 'PostgreSQL collector' && !hasPostgres, 'needs PostgreSQL');
      skip(server === 'JetStream collector' && !hasNats, 'needs nats-server');
      const stage = await createStage([program, transport, server]);
      onTestFinished(() => stage.remove());
      expect(await SITUATIONS[situation](stage)).toBe(outcome);
    },
  );
}
