import { parseEvent } from '@aepkit/envelope';
import { createRedactor } from '@aepkit/redaction';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { redactEvent } from '../../src/plugins/redact/redact-event.js';

const redactor = createRedactor();
const lines = (count: number, line: (index: number) => string): string[] =>
  Array.from({ length: count }, (_, index) => line(index));

function redact(result: unknown) {
  const data = { tool: { name: 'Bash' }, result };
  const wire = buildWire({ type: 'tool.completed', capture: 'full', data });
  return parseEvent(redactEvent(wire, redactor, 1_048_576)).event;
}

it.for([
  ['one string', 'key: '.repeat(160_000)],
  ['many strings', { lines: lines(600, (index) => `${index} ${'key: '.repeat(280)}`) }],
])(
  'an Event that is too costly to redact loses its content: %s',
  { timeout: 60_000 },
  ([, result]) => {
    const { capture, data } = redact(result);
    expect({ capture, data }).toEqual({ capture: 'metadata', data: { tool: { name: 'Bash' } } });
  },
);

it('a large log with a secret on every line is redacted', { timeout: 60_000 }, () => {
  const log = lines(
    9000,
    (index) => `GET /orders/${index}?access_token=q7Gw${index}ZtK9 200 in 12 ms`,
  );
  const { capture, data } = redact(log.join('\n'));
  expect(capture).toBe('redacted');
  expect(JSON.stringify(data)).not.toContain('q7Gw');
});
