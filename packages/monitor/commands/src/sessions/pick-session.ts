import { clip, oneLine, UsageError } from '@aepkit/commands';
import { formatWhen } from '@aepkit/model/activity';
import type { Session } from '@aepkit/model/api';

import { hasTerminal, type MonitorContext } from '../context.js';
import { formatStatus } from './session-text.js';

/** Help for an argument that names a session. */
export const SESSION_HELP =
  "The session's number, its id or the start of its UUID, or words from its title";

export const MAX_CHOICES = 15;
const MAX_EXAMPLES = 5;
const TITLE_COLUMNS = 40;

/** Lets the user pick a session. Without a terminal, it throws an error that lists them. */
export async function pickSession(
  context: MonitorContext,
  sessions: readonly Session[],
  problem: string,
): Promise<Session> {
  if (!hasTerminal(context)) {
    // A bare number may be another session's id, and without quotes, `#` starts a shell's comment.
    const examples = sessions
      .slice(0, MAX_EXAMPLES)
      .map((each) => `"#${each.sessionId}" (${formatTitle(each)})`);
    const ellipsis = sessions.length > MAX_EXAMPLES ? ', …' : '';
    throw new UsageError(`${problem}. Use a number: ${examples.join(', ')}${ellipsis}`);
  }
  // Most commands never prompt, and the menu library is slow to load.
  const { choose } = await import('../prompts.js');
  // The `#` preserves the order, since objects sort integer keys numerically.
  const byKey = new Map(sessions.slice(0, MAX_CHOICES).map((each) => [`#${each.sessionId}`, each]));
  const labels = Object.fromEntries(Array.from(byKey, ([key, each]) => [key, toLabel(each)]));
  const [first = ''] = byKey.keys();
  const session = byKey.get(await choose(context, 'Which session?', labels, first));
  if (session === undefined) throw new UsageError(problem);
  return session;
}

function formatTitle({ name }: Session): string {
  return clip(oneLine(name), TITLE_COLUMNS);
}

function toLabel(session: Session): string {
  const { sessionId, projectName, lastAt } = session;
  const details = [
    oneLine(projectName ?? ''),
    formatStatus(session),
    formatWhen(lastAt, Date.now()),
  ];
  return `${sessionId}  ${[formatTitle(session), ...details].filter((part) => part !== '').join(' · ')}`;
}
