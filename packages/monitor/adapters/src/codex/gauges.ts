// Reads limits and context from the `token_count` lines of a Codex transcript.
import {
  type Gauges,
  own,
  ownCount,
  ownMs,
  ownNumber,
  ownString,
  sanitizeLimits,
  type UsageLimit,
} from '../kit/index.js';

/** Codex reserves these tokens for its own instructions, and excludes them from its percentage. */
const BASELINE_TOKENS = 12_000;

export function parseGauges(payload: unknown, time: number): Gauges {
  return {
    time,
    limits: parseLimits(own(payload, 'rate_limits'), time),
    contextPercent: parseContext(own(payload, 'info')),
  };
}

function parseLimits(limits: unknown, time: number): UsageLimit[] {
  // Some models have limits of their own, under another id.
  if ((ownString(limits, 'limit_id') ?? 'codex') !== 'codex') return [];
  const windows = ['primary', 'secondary'].map((name) => {
    const window = own(limits, name);
    return {
      windowMs: ownMs(window, 'window_minutes', 60_000),
      usedPercent: ownNumber(window, 'used_percent'),
      resetsAt: parseResetTime(window, time),
    };
  });
  return sanitizeLimits(windows);
}

function parseResetTime(window: unknown, now: number): number | undefined {
  const resetsAt = ownMs(window, 'resets_at');
  if (resetsAt !== undefined && resetsAt !== 0) return resetsAt;
  // Older versions report the time remaining instead.
  const remainingMs = ownMs(window, 'resets_in_seconds');
  return remainingMs === undefined ? undefined : now + remainingMs;
}

function parseContext(info: unknown): number | undefined {
  const size = ownCount(info, 'model_context_window') - BASELINE_TOKENS;
  const tokens = ownCount(own(info, 'last_token_usage'), 'total_tokens');
  if (size <= 0 || tokens === 0) return undefined;
  const used = Math.min(size, Math.max(0, tokens - BASELINE_TOKENS));
  // Match the terminal, which rounds the remaining percentage.
  return 100 - Math.round((100 * (size - used)) / size);
}
