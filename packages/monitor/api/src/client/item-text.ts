// One line for an item of a conversation, so that the terminal and documents use the same words.
import { formatDuration } from '@aepkit/activity';
import { formatCount } from '@aepkit/utils';

import type { ConversationItem } from '../routes/conversation.js';
import type { Call, Request } from '../routes/rows.js';

/** How to write the parts of a line that people or agents wrote. Both return one line. */
export interface LineStyle {
  /** Writes a command or a path. */
  readonly code: (text: string) => string;
  readonly plain: (text: string) => string;
}

type ItemOf<Kind> = Extract<ConversationItem, { readonly kind: Kind }>;

/** Maximum length of a command or an error in a line. */
const MAX_PART_CHARS = 200;
/** Number of files that a line names. */
const NAMED_FILES = 3;

const ENDS = {
  failed: 'The turn failed',
  limited: 'Limit reached',
  crashed: 'The agent crashed',
  cancelled: 'The turn was stopped',
  unfinished: 'The turn has no reported end',
};
const DECISIONS = new Map([
  ['allow', 'you allowed'],
  ['always-allow', 'you allowed for good'],
  ['deny', 'you denied'],
]);

/**
 * Returns a line such as "Edited a.ts, b.ts (+3 −1)". For a plan, a subagent and a to-do list, it
 * is the heading of the item. For an item that is only a text, it is the beginning of that.
 */
export function describeItem(item: ConversationItem, style: LineStyle): string {
  const plain = (text: string | null): string => style.plain(shorten(text ?? ''));
  switch (item.kind) {
    case 'calls':
    case 'todos':
      return plain(item.summary);
    case 'edits':
      return describeEdits(item, style) + describeDecision(item.request);
    case 'call':
      return describeCall(item, style);
    case 'plan':
      return `Proposed a plan${describeDecision(item.request)}${describeError(item.call, style)}`;
    case 'subagent': {
      const ms = item.ms === null ? '' : `, ${formatDuration(item.ms)}`;
      const title = item.title === null ? '' : `: ${plain(item.title)}`;
      return `Subagent${title} (${formatCount(item.count, 'call')}${ms})`;
    }
    case 'question':
      return describeQuestions(item, style);
    case 'end':
      return item.text === null ? ENDS[item.outcome] : `${ENDS[item.outcome]}: ${plain(item.text)}`;
    default:
      return plain(item.text);
  }
}

function describeEdits(item: ItemOf<'edits'>, { code }: LineStyle): string {
  const { files, fileCount, linesAdded, linesRemoved } = item;
  const names = files
    .slice(0, NAMED_FILES)
    .flatMap(({ name }) => (name === null ? [] : code(name)));
  const more = fileCount > names.length ? ` and ${fileCount - names.length} more` : '';
  const what = names.length === 0 ? formatCount(fileCount, 'file') : names.join(', ') + more;
  return `Edited ${what} (+${linesAdded} −${linesRemoved})`;
}

function describeCall({ call, count, request }: ItemOf<'call'>, style: LineStyle): string {
  const tool = style.plain(call.tool);
  const what = call.text === null ? tool : `${tool} ${style.code(shorten(call.text))}`;
  const error = describeError(call, style);
  const lines: Readonly<Record<Call['outcome'], string>> = {
    running: request?.outcome === 'open' ? `${what} asks you` : `Running ${what}`,
    completed: what,
    failed: `${what} failed${count === 1 ? '' : ` ${count} times`}${error}`,
    denied: `${what} was denied${error}`,
    unfinished: `${what} did not finish`,
  };
  return lines[call.outcome] + describeDecision(request);
}

function describeError(call: Call | null, { plain }: LineStyle): string {
  return typeof call?.error === 'string' ? `: ${plain(shorten(call.error))}` : '';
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
  const words = request?.outcome === 'answered' ? DECISIONS.get(request.decision ?? '') : undefined;
  return words === undefined ? '' : ` (${words})`;
}

function shorten(text: string): string {
  return text.length > MAX_PART_CHARS ? `${text.slice(0, MAX_PART_CHARS).toWellFormed()}…` : text;
}
