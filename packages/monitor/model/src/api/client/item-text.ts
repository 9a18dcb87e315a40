// One-line summaries of conversation items, shared by the terminal and exports.
import { formatCount } from '@aepkit/utils';

import {
  describeTests,
  describeWork,
  findToolAction,
  formatDuration,
  formatLineCounts,
  nameDecision,
  nameTool,
  OUTCOME_NAMES,
} from '../../activity/index.js';
import type { ConversationItem } from '../routes/conversation.js';
import type { Call, Request } from '../routes/rows.js';

/** Formats text written by people or agents. Both functions must return a single line. */
export interface LineStyle {
  /** Formats a command or path. */
  readonly code: (text: string) => string;
  readonly plain: (text: string) => string;
}

type ItemOf<Kind> = Extract<ConversationItem, { readonly kind: Kind }>;

/** Ends an export that has reached its size limit. */
export const CUT_NOTE = 'The rest is too long. Export it turn by turn.';

/** Maximum length of a command or an error in a line. */
const MAX_PART_CHARS = 200;
/** Number of files or searches that a line names. */
const MAX_NAMES = 3;

const EDIT_VERBS = [
  ['added', 'Created'],
  ['deleted', 'Deleted'],
] as const;

/**
 * Summarizes an item, such as "Edited a.ts, b.ts (+3 −1)". Plans and subagents yield their heading,
 * and plain text is truncated.
 */
export function describeItem(item: ConversationItem, style: LineStyle): string {
  const plain = (text: string | null): string => style.plain(truncate(text ?? ''));
  switch (item.kind) {
    case 'calls':
      return describeCalls(item, style);
    case 'commit':
      return ['Committed', item.hash && style.code(item.hash), plain(item.title)]
        .filter(Boolean)
        .join(' ');
    case 'pull-request':
      return `Opened a pull request ${item.url === null ? '' : style.code(item.url)}`.trim();
    case 'edits':
      return describeEdits(item, style) + describeDecision(item.request);
    case 'call':
      return describeCall(item, style);
    case 'plan':
      return `Proposed a plan${describeDecision(item.request)}${describeError(item.call, style)}`;
    case 'subagent': {
      const ms = item.ms === null ? '' : `, ${formatDuration(item.ms)}`;
      const title = item.title === null ? '' : `: ${plain(item.title)}`;
      return `Subagent${title} (${formatCount(item.count, 'tool call')}${ms})`;
    }
    case 'question':
      return describeQuestions(item, style);
    case 'end':
      return describeEnd(item, style);
    default:
      return plain(item.text);
  }
}

/** Returns "12 more steps" for the first item of a fold, and nothing for the others. */
export function describeFold({ id, fold }: ConversationItem): string | undefined {
  return fold?.id === id ? formatCount(fold.steps, 'more step') : undefined;
}

/** Returns "a.ts, b.ts and 2 more", or undefined if no names were stored. */
function listNames(
  allNames: readonly (string | null)[],
  total: number,
  { code }: LineStyle,
): string | undefined {
  const names = allNames
    .slice(0, MAX_NAMES)
    .flatMap((name) => (name === null ? [] : code(truncate(name))));
  if (names.length === 0) return undefined;
  return names.join(', ') + (total > names.length ? ` and ${total - names.length} more` : '');
}

function describeCalls(
  { action, names, nameCount, count }: ItemOf<'calls'>,
  style: LineStyle,
): string {
  const list = listNames(names, nameCount, style);
  if (action === 'read') return `Read ${list ?? formatCount(nameCount, 'file')}`;
  return `Searched ${list ?? (count === 1 ? 'once' : `${count} times`)}`;
}

function describeEdits(item: ItemOf<'edits'>, style: LineStyle): string {
  const { files, fileCount } = item;
  const list = listNames(
    files.map(({ name }) => name),
    fileCount,
    style,
  );
  const areAll = (kind: string): boolean =>
    files.length === fileCount && files.every(({ change }) => change === kind);
  const verb = EDIT_VERBS.find(([kind]) => areAll(kind))?.[1] ?? 'Edited';
  const text = `${verb} ${list ?? formatCount(fileCount, 'file')}`;
  const counts = formatLineCounts(item);
  return counts === undefined ? text : `${text} (${counts})`;
}

export function describeCall(
  { call, count, request }: Pick<ItemOf<'call'>, 'call' | 'count' | 'request'>,
  style: LineStyle,
): string {
  const label = formatCallLabel(call, style);
  const times = count === 1 ? '' : ` ${count} times`;
  const error = describeError(call, style);
  if (call.outcome === 'denied' && request?.outcome === 'answered' && request.decision === 'deny') {
    return `You ${nameDecision(request).phrase} ${label}${error}`;
  }
  const lines: Readonly<Record<Call['outcome'], string>> = {
    running: request?.outcome === 'open' ? `${label} needs you` : `Running ${label}`,
    held: `${label} is on hold`,
    completed: label,
    failed: `${label} failed${times}${error}`,
    denied: `${label} was denied${error}`,
    unfinished: `${label} has no result`,
  };
  const tests = describeTests(call);
  const line =
    tests === undefined
      ? lines[call.outcome]
      : `${label} · ${tests}${times && `,${times}`}${error}`;
  return line + describeDecision(request);
}

/** Commands omit the tool name. `mcp__aepkit__search_history` becomes "aepkit: search history". */
function formatCallLabel({ tool, text }: Call, { code, plain }: LineStyle): string {
  const name = plain(nameTool(tool));
  if (text === null) return name;
  return findToolAction(tool) === 'command'
    ? code(truncate(text))
    : `${name} ${code(truncate(text))}`;
}

function describeError(call: Call | null, { plain }: LineStyle): string {
  const text = call?.outcome === 'denied' ? call.error : call?.errorLine;
  if (typeof text === 'string') return `: ${plain(truncate(text))}`;
  return typeof call?.exitCode === 'number' ? `: exit code ${call.exitCode}` : '';
}

function describeEnd(item: ItemOf<'end'>, { plain }: LineStyle): string {
  const error = item.text === null ? '' : `: ${plain(truncate(item.text))}`;
  return describeEnding(item) + error;
}

/** Returns a line such as "Done in 5m · 42 tests passed · 4 files +19 −4". */
function describeEnding(item: ItemOf<'end'>): string {
  const { outcome, ms } = item;
  // An interrupted turn has no known end time, and some transcripts have no timestamps.
  const isTimed = outcome !== 'interrupted' && ms >= 1000;
  const duration = isTimed ? ` ${outcome === 'done' ? 'in' : 'after'} ${formatDuration(ms)}` : '';
  return [OUTCOME_NAMES[outcome] + duration, ...describeWork(item)].join(' · ');
}

function describeQuestions({ questions }: ItemOf<'question'>, { plain }: LineStyle): string {
  const lines = questions.map(({ question, answer }) => {
    const asked = question === null ? 'Asked a question.' : `Asked: ${plain(question)}`;
    return answer === null ? asked : `${asked} You answered: ${plain(answer)}`;
  });
  return lines.length === 0 ? 'Asked a question' : lines.join(' · ');
}

/** Only a decision that the agent has confirmed counts. */
function describeDecision(request: Request | null): string {
  const isDecided = request?.outcome === 'answered' && request.decision !== null;
  return isDecided ? ` (you ${nameDecision(request).phrase})` : '';
}

function truncate(text: string): string {
  return text.length > MAX_PART_CHARS ? `${text.slice(0, MAX_PART_CHARS).toWellFormed()}…` : text;
}
