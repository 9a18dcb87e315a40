import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import {
  EXPORT_PAGE_CHARS,
  EXPORT_PAGE_SCAN,
  exportPage,
} from '../../../src/core/history/export-route.js';

it('export ends a page without matches, so that no request scans all Events', async () => {
  const event = { ...buildWire(), sender: 'owner' };
  async function* events() {
    for (let offset = 6; ; offset += 1) yield await Promise.resolve({ ...event, offset });
  }
  expect(await exportPage(events(), 1e9, () => undefined)).toEqual({
    lines: [],
    next: 5 + EXPORT_PAGE_SCAN,
  });
  expect(await exportPage(events(), 7, ({ offset }) => String(offset))).toEqual({
    lines: ['6\n', '7\n'],
  });
});

it('export ends a page with the Event that fills it', async () => {
  const event = { ...buildWire(), sender: 'owner' };
  async function* events() {
    for (let offset = 1; ; offset += 1) yield await Promise.resolve({ ...event, offset });
  }
  const { lines, next } = await exportPage(events(), 1e9, () => 'x'.repeat(EXPORT_PAGE_CHARS / 2));
  expect([lines.length, next]).toEqual([2, 2]);
});
