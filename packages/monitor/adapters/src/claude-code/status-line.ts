// Claude Code only reports its limits to the status line command, not to hooks or transcripts.
import {
  clampPercent,
  own,
  ownMs,
  ownNumber,
  ownString,
  type ReadStatusLine,
  sanitizeLimits,
} from '../kit/index.js';

const HOUR_MS = 3_600_000;
/** Keyed by the fields of `rate_limits`. */
const WINDOWS_MS = { five_hour: 5 * HOUR_MS, seven_day: 7 * 24 * HOUR_MS };

/** Reads usage limits and context usage from the status line's input. */
export const readStatusLine: ReadStatusLine = (input) => {
  const session = ownString(input, 'session_id');
  if (session === undefined) return undefined;

  const limits = Object.entries(WINDOWS_MS).map(([name, windowMs]) => {
    const limit = own(own(input, 'rate_limits'), name);
    const usedPercent = ownNumber(limit, 'used_percentage');
    return { windowMs, usedPercent, resetsAt: ownMs(limit, 'resets_at') };
  });
  const contextPercent = clampPercent(ownNumber(own(input, 'context_window'), 'used_percentage'));
  return {
    session,
    gauges: { limits: sanitizeLimits(limits), contextPercent },
  };
};
