// A conversation as a Markdown document, for people and for other agents. It leaves out thinking
// and the output of calls.
import type { Conversation, ConversationItem, Session, Todo } from '@aepkit/api';
import { describeItem } from '@aepkit/api/client';

/** A longer document ends with a note. */
const MAX_CHARS = 32_000_000;
/**
 * The lookahead stops at the next backtick. With `.*`, a line of them would take quadratic time.
 */
const FENCE = /^ {0,3}(`{3,}(?!.*?`)|~{3,})(.*)$/gm;

/** Returns the document. Texts of the person and of the agent are Markdown already. */
export async function toMarkdown(
  session: Session,
  items: AsyncIterable<ConversationItem>,
  textState: Conversation['textState'],
): Promise<string> {
  let document = toHeading(session);
  if (textState === 'not-stored') document += '\n\nThe text of this session was not stored.';

  let wasStep = false;
  for await (const item of items) {
    if (item.kind === 'thinking') continue;
    if (document.length > MAX_CHARS) {
      return `${document}\n\nThe rest is too long. Export it turn by turn.\n`;
    }
    const block = toBlock(item);
    // Steps that follow each other are one list.
    const isStep = !['prompt', 'text', 'end'].includes(item.kind) && block.startsWith('- ');
    document += (isStep && wasStep ? '\n' : '\n\n') + block;
    wasStep = isStep;
  }
  return `${document}\n`;
}

function toHeading({ name, agent, session, folder, branch, model, startedAt }: Session): string {
  const facts = { Agent: agent, Model: model, Folder: folder, Branch: branch, Session: session };
  const lines = Object.entries(facts).flatMap(([label, value]) =>
    value === null ? [] : `- ${label}: ${toCode(value)}`,
  );
  return [`# ${toPlain(name)}`, '', ...lines, `- Started: ${formatUtc(startedAt)}`].join('\n');
}

function toBlock(item: ConversationItem): string {
  const line = describeItem(item, { code: toCode, plain: toPlain });
  switch (item.kind) {
    case 'prompt':
    case 'notice': {
      const heading = item.startsTurn ? `## Turn ${item.turn}, ${formatUtc(item.time)}\n\n` : '';
      if (item.text === null) return heading.trim();
      return heading + (item.kind === 'prompt' ? quote(`**You:** ${item.text}`) : `*${line}*`);
    }
    case 'text':
      return closeFence(item.text ?? '');
    case 'end':
      return `**${line}**`;
    case 'todos':
      return [`- ${line}`, ...item.todos.map(toCheckbox)].join('\n');
    case 'plan':
    case 'subagent':
      return item.text === null ? `- ${line}` : `- ${line}\n${quote(item.text, '  ')}`;
    default:
      return `- ${line}`;
  }
}

function toCheckbox({ text, status }: Todo): string {
  return `  - [${status === 'completed' ? 'x' : ' '}] ${toPlain(text ?? '')}`;
}

function quote(text: string, indent = ''): string {
  return text
    .trim()
    .split(/\r\n?|\n/)
    .map((line) => `${indent}> ${line}`.trimEnd())
    .join('\n');
}

/** A block of code that a text leaves open would swallow the rest of the document. */
function closeFence(text: string): string {
  let open: string | undefined;
  for (const [, fence = '', rest = ''] of text.matchAll(FENCE)) {
    if (open === undefined) open = fence;
    else if (fence.startsWith(open) && rest.trim() === '') open = undefined;
  }
  return open === undefined ? text.trimEnd() : `${text.trimEnd()}\n${open}`;
}

function toCode(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim();
  const longest = Math.max(0, ...Array.from(line.matchAll(/`+/g), ([run]) => run.length));
  const ticks = '`'.repeat(longest + 1);
  return longest === 0 ? `\`${line}\`` : `${ticks} ${line} ${ticks}`;
}

function toPlain(text: string): string {
  return text
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/[\\`*_[\]<>~]/g, '\\$&');
}

/** A document travels, so it does not use the time zone of the collector. */
function formatUtc(time: number): string {
  return `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
