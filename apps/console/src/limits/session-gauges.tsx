import {
  formatMinutesLeft,
  isCacheEnding,
  NEARLY_FULL_PERCENT,
  roundPercent,
} from '@aepkit/activity';
import type { Session, SessionGauges } from '@aepkit/api';

import { formatClock, formatCost } from '../format.js';
import { now } from '../live.js';
import { findGauges, Gauge, useLimits } from './gauges.js';

/** How full the context of a session is, and what a pause will cost. For the title of a session. */
export function ContextMeter({ session }: { session: Session }) {
  useLimits();
  const { cache = null, contextPercent = null } = findGauges(session) ?? {};
  const percent = roundPercent(contextPercent ?? 0);
  const isWaiting = session.state !== 'working' && session.state !== 'ended';
  return (
    <>
      {contextPercent !== null && (
        <span class={`context-used line num${percent >= NEARLY_FULL_PERCENT ? ' full' : ''}`}>
          context {percent} %
          <Gauge percent={percent} />
        </span>
      )}
      {cache !== null && isWaiting && <Cache {...cache} />}
    </>
  );
}

function Cache(cache: NonNullable<SessionGauges['cache']>) {
  const { endsAt, tokens, extraUsd } = cache;
  const isEnding = isCacheEnding(cache, now.value);
  const end = isEnding ? `in ${formatMinutesLeft(endsAt, now.value)}` : formatClock(endsAt);
  const state = endsAt <= now.value ? 'cache ended, next prompt' : `cache ends ${end}, then`;
  const cost =
    extraUsd === null
      ? `${tokens.toLocaleString('en')} tokens`
      : formatCost({ ...cache, usd: extraUsd });
  return (
    <span
      class={`cache num desktop${isEnding ? ' full' : ''}`}
      title={`After the end of the cache, the next prompt writes ${tokens.toLocaleString('en')} tokens to it again. The cost is an estimate at list prices.`}
    >
      {state} {cost} more
    </span>
  );
}
