import { describe, expect, it } from 'vitest';

import type * as client from '../src/client.js';

describe('@aepkit/binding-sse', () => {
  it('binding-sse uses the items of resume', () => {
    const reasons: Record<client.GapReason, true> = {
      exhausted: true,
      'not-stored': true,
      'not-listed': true,
    };
    const modes: Record<client.ResumeMode, true> = { live: true, positions: true, all: true };
    const items: Record<client.SseItem['type'], true> = {
      open: true,
      event: true,
      exhausted: true,
      gap: true,
      invalid: true,
      closed: true,
      rejected: true,
    };
    const store: client.PositionStore = {
      load: (): client.SavedPosition[] => [{ source: 'a:', session: 's', epoch: 0, seq: 0 }],
      save: () => undefined,
    };
    expect([reasons, modes, items, store].map((words) => Object.keys(words).length)).toEqual([
      3, 3, 7, 2,
    ]);
  });
});
