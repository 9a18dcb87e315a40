// Finds the permission prompts that the user keeps allowing.
import { OWNER } from '@aepkit/access';
import { isInFolder, withTilde } from '@aepkit/config/folders';
import type { HistoryReader, StoredRow } from '@aepkit/history';
import { ALWAYS_ALLOW, isAllowing } from '@aepkit/preview';

/** Only the most recent requests are counted. */
const MAX_REQUESTS = 2000;
const MIN_TIMES = 3;

type Request = StoredRow<'requests'>;

export interface Selection {
  /** In milliseconds since 1970. */
  readonly since?: number | undefined;
  readonly agent?: string | undefined;
  readonly folder?: readonly string[] | undefined;
}

/** A group of permission prompts with the same agent, tool and text. */
export interface RepeatedApproval {
  readonly agent: string;
  readonly tool: string;
  readonly text: string;
  readonly times: number;
  readonly waitedMs: number;
  /** Whether the latest decision was "Always allow". */
  readonly hasRule: boolean;
}

/** Returns what was allowed at least three times and never denied, longest total wait first. */
export async function findRepeatedApprovals(
  history: HistoryReader,
  selection: Selection,
): Promise<RepeatedApproval[]> {
  const requests = await history.rows('requests', {
    since: selection.since,
    senders: [OWNER],
    outcomes: ['answered', 'dismissed'],
    order: 'descending',
    limit: MAX_REQUESTS,
  });
  const agents = await readSessionAgents(history, requests, selection);
  const groups = Map.groupBy(
    requests.filter(({ kind, sessionId }) => kind === 'permission' && agents.has(sessionId)),
    ({ sessionId, tool, text }) => JSON.stringify([agents.get(sessionId), tool, text]),
  );

  const approvals: RepeatedApproval[] = [];
  for (const group of groups.values()) {
    const [latest] = group;
    if (group.length < MIN_TIMES || !latest?.tool || !latest.text) continue;
    const decisions = await Promise.all(group.map((request) => inferDecision(history, request)));
    const allowed = group.filter((_, index) => decisions[index] === 'allow');
    if (allowed.length < MIN_TIMES || decisions.includes('deny')) continue;
    approvals.push({
      agent: agents.get(latest.sessionId) ?? '',
      tool: latest.tool,
      text: latest.text,
      times: allowed.length,
      waitedMs: allowed.reduce((sum, request) => sum + waitedMs(request), 0),
      hasRule: latest.answer === ALWAYS_ALLOW,
    });
  }
  return approvals.sort((a, b) => b.waitedMs - a.waitedMs);
}

function waitedMs({ askedAt, settledAt }: Request): number {
  return (settledAt ?? askedAt) - askedAt;
}

/** Returns the agent of each selected session, by session id. */
async function readSessionAgents(
  history: HistoryReader,
  requests: readonly Request[],
  { agent, folder: folders }: Selection,
): Promise<ReadonlyMap<number, string>> {
  const agents = new Map<number, string>();
  for (const sessionId of new Set(requests.map((request) => request.sessionId))) {
    const [summary] = await history.sessions({ sessionId });
    if (summary === undefined) continue;
    if (agent !== undefined && agent !== summary.agent) continue;
    const paths = [summary.activity?.folder, summary.activity?.project];
    const contains = (folder: string): boolean =>
      paths.some((path) => isInFolder(withTilde(path ?? ''), withTilde(folder)));
    const isSelected = folders?.some(contains) ?? true;
    if (isSelected) agents.set(sessionId, summary.agent);
  }
  return agents;
}

/** Agents don't report decisions made in the terminal, so infer them from the call's outcome. */
async function inferDecision(
  history: HistoryReader,
  { sessionId, answer, outcome, call }: Request,
): Promise<'allow' | 'deny' | undefined> {
  // Esc at a permission prompt means no.
  if (outcome === 'dismissed') return 'deny';
  if (answer !== null) return isAllowing(answer) ? 'allow' : 'deny';
  if (call === null) return undefined;
  const query = { sessionId, after: call - 1, limit: 1, columns: ['outcome'] } as const;
  const [row] = await history.rows('calls', query);
  if (row?.outcome === 'completed' || row?.outcome === 'failed') return 'allow';
  return row?.outcome === 'denied' ? 'deny' : undefined;
}
