import { createRedactor } from '@aepkit/redaction';
import { expect, it } from 'vitest';

import { defineAdapter, type HookEvent } from '../../src/kit/index.js';
import { hooksOf, stars } from './support.js';

const LEVELS = ['metadata', 'redacted', 'full'] as const;

function store(event: HookEvent, ceiling: (typeof LEVELS)[number], redactor = stars) {
  const { create } = defineAdapter({ agent: 'testy', hooks: { Note: () => event } });
  const { capture = 'metadata', data } = hooksOf(create({ host: 'box', ceiling, redactor }))(
    'Note',
  ).at(-1)!;
  return [capture, data];
}

it.each(LEVELS)("at %s, the metadata of an adapter's own type is redacted", (ceiling) => {
  const event = { type: 'x.testy.session.synced', data: { via: 'password=tiger-42' } } as const;
  expect(store(event, ceiling, createRedactor())).toEqual([
    'metadata',
    { via: 'password=[REDACTED:secret]' },
  ]);
});

it.each(LEVELS)('at %s, our own vendor Events keep their members', (ceiling) => {
  const data = { models: [{ model: 'm-1', tier: 'fast', input: 3 }] };
  expect(store({ type: 'x.testy.run.usage', data }, ceiling)).toEqual(['metadata', data]);
});
