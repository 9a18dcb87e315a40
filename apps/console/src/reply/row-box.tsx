import { formatMinutesLeft, isCacheEnding } from '@aepkit/activity';
import type { Session } from '@aepkit/api';
import { useLayoutEffect, useState } from 'preact/hooks';

import type { RowBoxProps } from '../floating-box.js';
import { formatCost } from '../format.js';
import { findGauges } from '../limits/gauges.js';
import { now } from '../live.js';
import { go } from '../route.js';
import { toPlainLine } from '../text.js';
import { ReplyBox } from './reply-box.js';

/** The last words of an agent, and the box for a reply. A phone opens the session instead. */
export function RowBox({ session, onClose }: RowBoxProps) {
  const [isPhone] = useState(() => matchMedia('(width < 760px)').matches);
  useLayoutEffect(() => {
    if (isPhone) go(`s/${session.sessionId}?reply`);
  }, []);
  if (isPhone) return null;

  const words = session.turn?.error ?? session.turn?.answer ?? null;
  return (
    <>
      {words !== null && <p>{toPlainLine(words)}</p>}
      <ReplyBox session={session} takesFocus remark={describeCache(session)} onArrival={onClose} />
    </>
  );
}

function describeCache(session: Session): string | undefined {
  const cache = findGauges(session)?.cache ?? null;
  if (cache === null || !isCacheEnding(cache, now.value)) return undefined;
  const left = formatMinutesLeft(cache.endsAt, now.value);
  return `The cache ends in ${left}. After that, going on costs about ${formatCost({ ...cache, usd: cache.extraUsd })} more.`;
}
