import { formatReset, formatWindow, NEARLY_FULL_PERCENT, roundPercent } from '@aepkit/activity';
import type { AgentLimits } from '@aepkit/api';

import { formatDuration, MINUTE_MS } from '../format.js';
import { now } from '../live.js';
import { Gauge, limits } from './gauges.js';

/** The usage limits of each agent. The width of the window decides which `place` is shown. */
export function LimitsUsed({ place }: { place: 'beside' | 'below' }) {
  const agents = limits.value?.agents ?? [];
  if (agents.length === 0) return null;
  return (
    <section class={`log limits ${place}`} aria-label="Limits used">
      <header class="line">
        <h2>Limits used</h2>
      </header>
      {agents.map(({ agent, title, updatedAt, limits: all }) => (
        <div key={agent} class="vendor">
          <div class="line">
            <h3>{title}</h3>
            <small class="push">updated {describeAge(now.value - updatedAt)}</small>
          </div>
          {all.map((limit) => (
            <Limit key={limit.windowMs} {...limit} />
          ))}
        </div>
      ))}
    </section>
  );
}

function describeAge(ms: number): string {
  return ms < MINUTE_MS ? 'just now' : `${formatDuration(ms - (ms % MINUTE_MS))} ago`;
}

function Limit({ windowMs, usedPercent, resetsAt }: AgentLimits['limits'][number]) {
  const isOver = resetsAt <= now.value;
  const percent = isOver ? 0 : roundPercent(usedPercent);
  const weight = percent >= NEARLY_FULL_PERCENT ? ' full' : '';
  return (
    <div class="cells">
      <span class="quiet">{formatWindow(windowMs)}</span>
      <Gauge percent={percent} />
      {isOver ? (
        <span class="num quiet over">no figure since the reset</span>
      ) : (
        <>
          <span class={`num${weight}${percent === 100 ? ' fail' : ''}`}>{percent} %</span>
          <span class="num quiet">resets {formatReset(resetsAt, now.value)}</span>
        </>
      )}
    </div>
  );
}
