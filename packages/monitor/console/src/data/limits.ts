// Usage limits and context size, as reported by the agents.
import type { Limits, Session, SessionGauges } from '@aepkit/model/api';
import { coalesced, delay, systemTimers } from '@aepkit/utils';
import { signal } from '@preact/signals';

import { onChange } from './live.js';
import { api } from './source.js';

/** An agent's report can lag this far behind the session change that caused it. */
const REPORT_LAG_MS = 2000;

export const limits = signal<Limits>();

export function followLimits(): void {
  onChange(
    coalesced(async () => {
      await load();
      await delay(systemTimers, REPORT_LAG_MS);
      await load();
    }),
  );
}

async function load(): Promise<void> {
  if (document.hidden) return;
  limits.value = await api.call('GET /api/limits').catch(() => limits.peek());
}

export function findGauges({ agent, session }: Session): SessionGauges | undefined {
  return limits.value?.sessions.find((each) => each.session === session && each.agent === agent);
}
