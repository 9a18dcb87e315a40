// The usage limits of the agents that report them.
import {
  findQuota,
  formatReset,
  formatWindow,
  NEARLY_FULL_PERCENT,
  roundPercent,
} from '@aepkit/model/activity';
import type { AgentLimits } from '@aepkit/model/api';

import { limits } from '../data/limits.js';
import { minute } from '../data/live.js';
import { formatAgo } from '../lib/format.js';
import { classes } from '../lib/utils.js';
import { Agent } from '../ui/labels.js';
import { Meter } from '../ui/marks.js';

type Limit = AgentLimits['limits'][number];

/** After its reset, a limit is unknown until the agent reports again. */
function getUsedPercent({ usedPercent, resetsAt }: Limit): number | undefined {
  return resetsAt > minute.value ? roundPercent(usedPercent) : undefined;
}

function describeReset(agent: AgentLimits): string | undefined {
  const activeLimits = agent.limits.filter((limit) => getUsedPercent(limit) !== undefined);
  const { blockedUntil } = findQuota(agent.agent, [agent], minute.value);
  const resetsAt = blockedUntil ?? activeLimits[0]?.resetsAt;
  return resetsAt === undefined ? undefined : `resets ${formatReset(resetsAt, minute.value)}`;
}

export function Limits() {
  const agents = limits.value?.agents ?? [];
  if (agents.length === 0) return null;
  return (
    <section class="limits" aria-label="Usage limits">
      {agents.map((each) => (
        <div key={each.agent} title={`Updated ${formatAgo(each.updatedAt, minute.value)}`}>
          <p class="inline">
            <Agent agent={each.agent} isDecorative />
            <b class="cut">{each.title}</b>
            <span class={classes('number end', each.limits.some(isFull) ? 'bad' : 'dim')}>
              {describeReset(each)}
            </span>
          </p>
          {each.limits.map((limit) => (
            <p key={limit.windowMs} class="limit">
              {formatWindow(limit.windowMs)}
              <Meter percent={getUsedPercent(limit) ?? 0} class={isFull(limit) && 'bad'} />
              <Percent limit={limit} />
            </p>
          ))}
        </div>
      ))}
    </section>
  );
}

function isFull(limit: Limit): boolean {
  return getUsedPercent(limit) === 100;
}

export function Percent({ limit }: { limit: Limit }) {
  const percent = getUsedPercent(limit);
  if (percent === undefined) return <span title="Not reported since the reset">–</span>;
  if (percent < NEARLY_FULL_PERCENT) return <span class="number">{percent}%</span>;
  return <b class={classes('number', isFull(limit) && 'bad')}>{percent}%</b>;
}
