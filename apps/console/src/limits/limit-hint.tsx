import {
  formatMinutesLeft,
  isCacheEnding,
  NEARLY_FULL_PERCENT,
  NOTABLE_CONTEXT_PERCENT,
  roundPercent,
} from '@aepkit/activity';
import type { Session } from '@aepkit/api';

import { now } from '../live.js';
import { findGauges, Gauge } from './gauges.js';

/**
 * The one remark in the row of a session: the end of its cache, or else its context. The width of
 * the window decides which `place` is shown.
 */
export function LimitHint({ session, place }: { session: Session; place: 'roomy' | 'tight' }) {
  const { cache = null, contextPercent = null } = findGauges(session) ?? {};
  if (session.state === 'ended') return null;
  if (cache !== null && session.state !== 'working' && isCacheEnding(cache, now.value)) {
    const left = formatMinutesLeft(cache.endsAt, now.value);
    return <small class={`remark ${place}`}>cache ends in {left}</small>;
  }
  if (contextPercent === null) return null;

  const percent = roundPercent(contextPercent);
  const isFull = percent >= NEARLY_FULL_PERCENT;
  const isLow = percent < NOTABLE_CONTEXT_PERCENT;
  if (isLow && place === 'tight') return null;
  return (
    <small class={`remark ${place}${isFull ? ' full' : ''}${isLow ? ' low' : ''}`}>
      {isFull && <Gauge percent={percent} />}
      context {percent} %
    </small>
  );
}
