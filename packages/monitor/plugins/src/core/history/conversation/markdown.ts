// A conversation as a Markdown document, for people and for other agents. It leaves out thinking
// and the output of calls.
import { describeWork, formatCost, OUTCOME_NAMES } from '@aepkit/model/activity';
import type { ChangedFile, ChangedFiles, ConversationItem, Session, Todo } from '@aepkit/model/api';
import {
  describeFold,
  describeItem,
  formatChange,
  SHELL_EDITS_NOTE,
} from '@aepkit/model/api/client';
import { formatCount } from '@aepkit/utils';

/** Longer documents are truncated with a note. */
const MAX_CHARS = 32_000_000;
/** An image could load from any server, and HTML could break out of its blockquote. */
const IMAGE_OR_HTML = /!\[|<[a-z/!?]/i;
/** Whatever a terminal, an editor or a model may take for the end of a line. */
const LINE_BREAK = /\r\n|[\n\v\f\r\u0085\u2028\u2029]/;

/**
 * Returns the document. Every text of the session is quoted, so that it can't pass for a heading or
 * for another speaker's label.
 */
export async function toMarkdown(
  session: Session,
  items: AsyncIterable<ConversationItem>,
  { changes, todos }: { readonly changes: ChangedFiles; readonly todos: readonly Todo[] },
): Promise<string> {
  let document = toHeading(session);
  const { textState } = changes;
  if (textState === 'not-stored' && session.turns > 0) {
    document += "\n\nThis conversation wasn't saved.";
  }

  let wasStep = false;
  for await (const item of items) {
    const isSkipped = item.fold === undefined ? item.kind === 'thinking' : item.fold.id !== item.id;
    if (isSkipped) continue;
    if (document.length > MAX_CHARS) {
      return `${document}\n\nThe rest is too long. Export it turn by turn.\n`;
    }
    const block = toBlock(item);
    // Consecutive steps form one list.
    const isStep = !['prompt', 'text', 'end'].includes(item.kind) && block.startsWith('- ');
    document += (isStep && wasStep ? '\n' : '\n\n') + block;
    wasStep = isStep;
  }
  if (todos.length > 0) document += `\n\n## Tasks\n\n${todos.map(toCheckbox).join('\n')}`;
  return `${[document, ...toChanges(changes)].join('\n\n')}\n`;
}

function toChanges({ files, total, mayMissShellEdits }: ChangedFiles): string[] {
  if (total === 0) return [];
  const omittedCount = total - files.length;
  return [
    '## Changes',
    ...(mayMissShellEdits ? [SHELL_EDITS_NOTE] : []),
    ...files.map((file) => toCodeBlock(toDiffLines(file).join('\n'), 'diff')),
    ...(omittedCount > 0 ? [`And ${formatCount(omittedCount, 'more file')}.`] : []),
  ];
}

/** Every line has to begin with its sign, so that none can pass for a heading. */
function toDiffLines(file: ChangedFile): string[] {
  return formatChange(file).map((line) => line.split(LINE_BREAK).join(' '));
}

function toHeading(summary: Session): string {
  const { name, agent, session, folder, branch, model, startedAt, outcome } = summary;
  const facts = { Agent: agent, Model: model, Folder: folder, Branch: branch, Session: session };
  const lines = Object.entries(facts).flatMap(([label, value]) =>
    value === null ? [] : `- ${label}: ${toCode(value)}`,
  );
  lines.push(`- Started: ${formatUtc(startedAt)}`);
  const result = [...(outcome === null ? [] : [OUTCOME_NAMES[outcome]]), ...describeWork(summary)];
  if (result.length > 0) lines.push(`- Outcome: ${result.join(' · ')}`);
  if (typeof summary.cost?.usd === 'number') lines.push(`- Cost: ${formatCost(summary.cost)}`);
  return [`# ${escapeMarkdown(name)}`, '', ...lines].join('\n');
}

function toBlock(item: ConversationItem): string {
  if (item.fold !== undefined) return `- *${describeFold(item)}*`;
  const line = describeItem(item, { code: toCode, plain: escapeMarkdown });
  switch (item.kind) {
    case 'prompt':
    case 'notice': {
      const heading = item.startsTurn ? `## Turn ${item.turn}, ${formatUtc(item.time)}\n\n` : '';
      if (item.text === null) return heading.trim();
      return heading + (item.kind === 'prompt' ? `**You:**\n\n${quote(item.text)}` : `*${line}*`);
    }
    case 'text':
      return `**Agent:**\n\n${quote(item.text ?? '')}`;
    case 'end':
      return `**${line}**`;
    case 'plan':
    case 'subagent':
      return item.text === null ? `- ${line}` : `- ${line}\n${quote(item.text, '  ')}`;
    default:
      return `- ${line}`;
  }
}

function toCheckbox({ text, status }: Todo): string {
  return `- [${status === 'completed' ? 'x' : ' '}] ${escapeMarkdown(text ?? '')}`;
}

function quote(text: string, indent = ''): string {
  return (IMAGE_OR_HTML.test(text) ? toCodeBlock(text.trim()) : text.trim())
    .split(LINE_BREAK)
    .map((line) => `${indent}> ${line}`.trimEnd())
    .join('\n');
}

function toCodeBlock(text: string, language = 'text'): string {
  const fence = '`'.repeat(Math.max(3, longestBacktickRun(text) + 1));
  return `${fence}${language}\n${text}\n${fence}`;
}

function toCode(text: string): string {
  const line = toLine(text);
  const longest = longestBacktickRun(line);
  const ticks = '`'.repeat(longest + 1);
  return longest === 0 ? `\`${line}\`` : `${ticks} ${line} ${ticks}`;
}

function longestBacktickRun(text: string): number {
  return (text.match(/`+/g) ?? []).reduce((longest, run) => Math.max(longest, run.length), 0);
}

function escapeMarkdown(text: string): string {
  return toLine(text).replace(/^#|[\\`*_[\]<>~]/g, '\\$&');
}

function toLine(text: string): string {
  return text.replace(/[\s\u0085]+/g, ' ').trim();
}

/** Exports get shared, so they don't use the monitor's time zone. */
function formatUtc(time: number): string {
  return `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
