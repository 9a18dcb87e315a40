// Renders the groups of `aep status`, which match the page's Now view.
import { AGENTS } from '@aepkit/agents';
import { oneLine, paint } from '@aepkit/commands';
import {
  describeWant,
  findGroup,
  findQuota,
  findToolAction,
  formatAge,
  formatReset,
  type Group,
  isPlainSession,
  nameTool,
  shortenPaths,
  type ToolAction,
  toPlainText,
} from '@aepkit/model/activity';
import type { Limits, Session } from '@aepkit/model/api';
import { toMarkedString } from '@aepkit/model/preview';
import { formatCount } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';
import {
  formatChanges,
  formatStatus,
  nameColumn,
  paintStatus,
  teamColumns,
} from './session-text.js';
import { type Column, layOut, type Squeeze, terminalWidth } from './table.js';

const HEADINGS: Readonly<Record<Group, string>> = {
  'needs-you': 'Needs you',
  'your-turn': 'Your turn',
  working: 'Working',
  programs: 'Other programs',
};

const ACTION_VERBS: Partial<Record<ToolAction, string>> = {
  read: 'Reading',
  search: 'Searching for',
  command: 'Running',
  web: 'Fetching',
  edit: 'Editing',
};

const SQUEEZES: readonly Squeeze[] = [
  ['DETAIL', 40],
  ['TITLE', 32],
  ['MACHINE', 0],
  ['DETAIL', 28],
  ['TITLE', 20],
  ['PROJECT', 0],
  ['DETAIL', 12],
  ['TITLE', 8],
];

const INDENT = '  ';
const SILENT_MS = 300_000;
/** Results pile up if nobody opens them. They mustn't push the rest off the screen. */
const MAX_RESULTS = 10;

/** Sessions by group, in display order. Empty groups are omitted. */
export type Groups = ReadonlyMap<Group, readonly Session[]>;

/** Sorts results newest first, and everything else oldest first. */
export function toGroups(sessions: readonly Session[], now: number): Groups {
  const groups = new Map<Group, Session[]>();
  for (const group of Object.keys(HEADINGS) as Group[]) {
    const members = sessions.filter((session) => findGroup(session, now, AGENTS) === group);
    const startOf = group === 'programs' ? ({ startedAt }: Session) => startedAt : statusSince;
    members.sort((a, b) => startOf(a) - startOf(b));
    if (members.length > 0) groups.set(group, group === 'your-turn' ? members.reverse() : members);
  }
  return groups;
}

/** Renders each group under its heading, with columns aligned across groups. */
export function groupLines(
  context: MonitorContext,
  groups: Groups,
  { now, limits }: { readonly now: number; readonly limits: Limits },
): string[] {
  const hiddenSessions = new Set(groups.get('your-turn')?.slice(MAX_RESULTS));
  const visibleSessions = [...groups.values()]
    .flat()
    .filter((session) => !hiddenSessions.has(session));
  const columns: Column<Session>[] = [
    { heading: 'ID', text: ({ sessionId }) => String(sessionId), paint: paint.dim },
    { heading: 'TITLE', text: ({ name }) => oneLine(name), maxWidth: 60 },
    nameColumn('PROJECT', ({ projectName }) => projectName),
    ...teamColumns(visibleSessions),
    {
      heading: 'DETAIL',
      text: (session) => oneLine(describeSession(session, now, limits)),
      paint: (text, session) => text.replace(/^.*?(?= · |$)/, (lead) => paintStatus(lead, session)),
      maxWidth: 100,
    },
    { heading: 'AGE', text: (session) => formatAge(now - statusSince(session)), alignRight: true },
  ];
  const width = terminalWidth(context) - INDENT.length;
  const { lines } = layOut(visibleSessions, columns, { width, squeezes: SQUEEZES });

  const overflowNote = context.advise(
    `… and ${hiddenSessions.size} more. To clear them, run: aep status --seen`,
  );
  return [...groups].flatMap(([group, members]) => {
    const rows = members
      .filter((session) => !hiddenSessions.has(session))
      .map((session) => lines[visibleSessions.indexOf(session)] ?? '');
    if (group === 'your-turn' && hiddenSessions.size > 0) rows.push(paint.dim(overflowNote));
    return [paint.bold(HEADINGS[group]), ...rows.map((row) => INDENT + row)];
  });
}

/** Returns when a session entered the status that is shown, such as "Paused". */
function statusSince({ state, since, phase, turn }: Session): number {
  if (state === 'working') return phase?.since ?? since;
  return state === 'asks-you' ? since : (turn?.endedAt ?? since);
}

function describeSession(session: Session, now: number, limits: Limits): string {
  if (session.state === 'asks-you') return describeRequest(session);
  if (session.state === 'working') return describeProgress(session, now);
  if (isPlainSession(session, AGENTS)) return `${session.agent} sent ${session.lastType}`;
  if (session.turn === null) return 'Waiting for the first prompt';
  if (session.outcome === null) return 'Ready for a prompt';
  const message = toPlainText(session.turn.answer ?? '');
  const label = session.hasPlan ? 'Proposed a plan' : formatStatus(session);
  return [label, ...describeResult(session, now, limits), message]
    .filter((part) => part !== '')
    .join(' · ');
}

function describeRequest({ asks, folder }: Session): string {
  const { verb, object } = describeWant(asks ?? { kind: 'other', tool: null });
  const text = toMarkedString(shortenPaths(asks?.text ?? '', folder));
  if (object !== '') return `${verb} ${text || object}`;
  return text === '' ? verb : `${verb} · ${text}`;
}

function describeProgress(session: Session, now: number): string {
  const { doing, phase, folder, lastAt } = session;
  if (phase !== undefined) return formatStatus(session);
  const silence =
    now - lastAt >= SILENT_MS ? `No activity for ${formatAge(now - lastAt)}` : undefined;
  if (doing === null) return silence ?? 'Working';
  const text = shortenPaths(doing.text ?? '', folder);
  const verb = text === '' ? undefined : ACTION_VERBS[findToolAction(doing.tool)];
  const work = `${verb ?? `Using ${nameTool(doing.tool)}`} ${text}`;
  return silence === undefined ? work : `${silence} · ${work}`;
}

function describeResult(session: Session, now: number, { agents }: Limits): string[] {
  const { outcome, turn, tests, testsFailed } = session;
  if (outcome === 'limited') {
    const { blockedUntil } = findQuota(session.agent, agents, now);
    if (blockedUntil !== undefined) return [`resets at ${formatReset(blockedUntil, now)}`];
  }
  if ((outcome === 'limited' || outcome === 'failed') && turn?.error) return [turn.error];

  const results = {
    passed: 'tests passed',
    failed: `${testsFailed ? formatCount(testsFailed, 'test') : 'tests'} failed`,
    stale: 'edited after tests',
  };
  return [tests === null ? '' : results[tests], formatChanges(session)];
}
