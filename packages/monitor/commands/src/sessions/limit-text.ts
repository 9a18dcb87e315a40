// Usage limits and context in `aep status` and `aep usage`.
import { clipOrPad, oneLine, paint } from '@aepkit/commands';
import {
  findFullestLimit,
  formatAge,
  formatReset,
  formatWindow,
  NEARLY_FULL_PERCENT,
  NOTABLE_CONTEXT_PERCENT,
  roundPercent,
} from '@aepkit/model/activity';
import type { AgentLimits, Limits, Session, SessionGauges } from '@aepkit/model/api';

/** Anything older is shown with its age. */
const FRESH_MS = 60_000;

/** Renders a section with one line for each agent that reports limits, if any does. */
export function limitLines({ agents, now }: Pick<Limits, 'agents' | 'now'>): string[] {
  const width = Math.max(0, ...agents.map(({ title }) => title.length));
  const lines = agents.map(({ title, limits, updatedAt }) => {
    const cells = limits.map((limit) => formatLimit(limit, now));
    const ageMs = now - updatedAt;
    if (ageMs >= FRESH_MS) cells.push(paint.dim(`${formatAge(ageMs)} ago`));
    return `${clipOrPad(oneLine(title), width)}  ${cells.join('   ')}`;
  });
  return lines.length === 0 ? [] : ['', paint.dim('Limits used'), ...lines];
}

function formatLimit(limit: AgentLimits['limits'][number], now: number): string {
  const name = formatWindow(limit.windowMs);
  if (limit.resetsAt <= now) return `${name}: not reported since the reset`;
  const percent = roundPercent(limit.usedPercent);
  const text = `${name}: ${percent}%, resets ${formatReset(limit.resetsAt, now)}`;
  if (percent === 100) return paint.red(text);
  return percent >= NEARLY_FULL_PERCENT ? paint.bold(text) : text;
}

/** Returns the fullest limit of each agent: `Codex 22%`, or `Claude Code 100%, resets 16:00`. */
export function summarizeLimits({ agents, now }: Limits): string[] {
  return agents.flatMap((agent) => {
    const limit = findFullestLimit(agent.limits, now);
    if (limit === undefined) return [];
    const percent = roundPercent(limit.usedPercent);
    const text = `${oneLine(agent.title)} ${percent}%`;
    if (percent < NEARLY_FULL_PERCENT) return text;
    const withReset = `${text}, resets ${formatReset(limit.resetsAt, now)}`;
    return percent === 100 ? paint.red(withReset) : paint.bold(withReset);
  });
}

export function findGauges(
  { sessions }: Limits,
  { agent, session }: Session,
): SessionGauges | undefined {
  return sessions.find((each) => each.agent === agent && each.session === session);
}

/** Returns a line for each session whose context is filling up. */
export function limitHintLines(limits: Limits, sessions: readonly Session[]): string[] {
  const lines = sessions.flatMap((session) => {
    const percent = roundPercent(findGauges(limits, session)?.contextPercent ?? 0);
    if (session.state === 'ended' || percent < NOTABLE_CONTEXT_PERCENT) return [];
    return `${oneLine(`${session.sessionId}  ${session.name}`)}: context ${percent}%`;
  });
  return lines.length === 0 ? [] : ['', ...lines];
}
