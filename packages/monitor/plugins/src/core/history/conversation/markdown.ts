// A conversation as a Markdown document, for people and for other agents. It leaves out thinking
// and the output of calls.
import {
  describeWork,
  formatCost,
  formatData,
  OUTCOME_NAMES,
  shortenPaths,
  splitInput,
} from '@aepkit/model/activity';
import type {
  Call,
  CallDetails,
  ChangedFile,
  ChangedFiles,
  ConversationItem,
  Request,
  Session,
  SessionDocument,
  Todo,
} from '@aepkit/model/api';
import {
  CUT_NOTE,
  describeCall,
  describeItem,
  formatChange,
  listSteps,
  SHELL_EDITS_NOTE,
} from '@aepkit/model/api/client';
import { formatCount, isObject } from '@aepkit/utils';

const STYLE = { code: toCode, plain: escapeMarkdown };
const NO_OUTPUT_NOTE = 'Thinking and the output of calls are left out. The HTML export has them.';
/** One line of words, which Markdown can't take for anything else. */
const PLAIN_PROSE = /^\p{L}(?:[\p{L}\p{N},.;?!'’"()-]| (?! ))*$/u;
const MAX_PROSE_CHARS = 10_000;
/** An image could load from any server, and HTML could break out of its blockquote. */
const IMAGE_OR_HTML = /!\[|<[a-z/!?]/i;
/** Whatever a terminal, an editor or a model may take for the end of a line. */
const LINE_BREAK = /\r\n|[\n\v\f\r\u0085\u2028\u2029]/;

/**
 * Returns the document. Every text of the session is quoted, so that it can't pass for a heading or
 * for another speaker's label.
 */
export function toMarkdown({ session, parts, isCut, todos, changes }: SessionDocument): string {
  let document = toHeading(session);
  const isSaved = changes.textState !== 'not-stored' || session.turns === 0;
  document += `\n\n${isSaved ? NO_OUTPUT_NOTE : "This conversation wasn't saved."}`;

  let wasStep = false;
  for (const part of parts) {
    const { kind } = part.item;
    if (kind === 'thinking') continue;
    const block = toPart(part, session.folder);
    // Consecutive steps form one list.
    const isStep = !['prompt', 'text', 'end'].includes(kind) && block.startsWith('- ');
    document += (isStep && wasStep ? '\n' : '\n\n') + block;
    wasStep = isStep;
  }
  if (isCut) return `${document}\n\n${CUT_NOTE}\n`;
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

function toPart(part: SessionDocument['parts'][number], folder: string | null): string {
  const { item } = part;
  // These items only summarize their calls.
  const isReplaced = item.kind === 'call' || item.kind === 'calls';
  const request = item.kind === 'call' ? item.request : null;
  const lines = listSteps(part).flatMap((step) =>
    typeof step === 'string'
      ? `- Subagent:\n${indent(quote(step))}`
      : toCallLines(step, request, folder),
  );
  return (isReplaced ? lines : [toBlock(item), ...lines.map(indent)]).join('\n');
}

/** Returns a call's line, followed by whatever of its input and denial the line doesn't show. */
function toCallLines(details: CallDetails, request: Request | null, folder: string | null) {
  const { call, input } = details;
  const line = describeCall({ call, count: 1, request }, STYLE);
  const isPathInLine = (value: unknown): boolean =>
    typeof value === 'string' && isInLine(line, shortenPaths(value, folder), toCode);

  const { command, rest } = splitInput(call.tool, input);
  const fields = isObject(rest) ? Object.values(rest) : [rest];
  const blocks = [
    ...(command === undefined || isPathInLine(command) ? [] : [command]),
    ...(rest === undefined || fields.every(isPathInLine) ? [] : [formatData(rest)]),
  ];
  const inputLines = blocks.map((text) => indent(quoteLines(toCodeBlock(text))));
  return [`- ${line}`, ...inputLines, ...quoteDenial(line, call)];
}

function isInLine(line: string, text: string, format = escapeMarkdown): boolean {
  return text === toLine(text) && line.includes(format(text));
}

/** Quotes a text in full, unless its line already shows all of it. */
function quoteRest(line: string, text: string | null): string[] {
  return text === null || isInLine(line, text) ? [] : [quoteLines(toCodeBlock(text))];
}

function quoteDenial(line: string, call: Call | null): string[] {
  return call?.outcome === 'denied' ? quoteRest(line, call.error).map(indent) : [];
}

function toBlock(item: ConversationItem): string {
  const line = describeItem(item, STYLE);
  switch (item.kind) {
    case 'prompt':
    case 'notice': {
      const heading = item.startsTurn ? `## Turn ${item.turn}, ${formatUtc(item.time)}\n\n` : '';
      if (item.text === null) return heading.trim();
      if (item.kind === 'prompt') return `${heading}**You:**\n\n${quoteTyped(item.text)}`;
      return [`${heading}*${line}*`, ...quoteRest(line, item.text)].join('\n\n');
    }
    case 'text':
      return `**Agent:**\n\n${quote(item.text ?? '')}`;
    case 'end':
      return [`**${line}**`, ...quoteRest(line, item.text)].join('\n\n');
    case 'plan':
    case 'subagent': {
      const text = item.text === null ? [] : [indent(quote(item.text))];
      const reason = quoteDenial(line, item.call).map((block) => `  - Reason:\n${indent(block)}`);
      return [`- ${line}`, ...text, ...reason].join('\n');
    }
    case 'question':
      return item.questions.map(toAnswer).join('\n') || `- ${line}`;
    default:
      return `- ${line}`;
  }
}

function toAnswer({ question, answer }: { question: string | null; answer: string | null }) {
  const asked = question === null ? '- Asked a question.' : `- Asked: ${escapeMarkdown(question)}`;
  return answer === null ? asked : `${asked} You answered:\n${indent(quoteTyped(answer))}`;
}

function toCheckbox({ text, status }: Todo): string {
  return `- [${status === 'completed' ? 'x' : ' '}] ${escapeMarkdown(text ?? '')}`;
}

/** Quotes an agent's Markdown. */
function quote(text: string): string {
  return quoteLines(IMAGE_OR_HTML.test(text) ? toCodeBlock(text.trim()) : text.trim());
}

/** Quotes a person's text so that it reads as typed, both rendered and as source. */
function quoteTyped(text: string): string {
  const isProse = text.length <= MAX_PROSE_CHARS && PLAIN_PROSE.test(text);
  return quoteLines(isProse ? text : toCodeBlock(text));
}

function quoteLines(text: string): string {
  return text
    .split(LINE_BREAK)
    .map((line) => (line === '' ? '>' : `> ${line}`))
    .join('\n');
}

function indent(lines: string): string {
  return `  ${lines.replaceAll('\n', '\n  ')}`;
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
  return toLine(text).replace(/^#|&(?=#?\w+;)|[\\`*_[\]<>~]/g, '\\$&');
}

function toLine(text: string): string {
  return text.replace(/[\s\u0085]+/g, ' ').trim();
}

/** Exports get shared, so they don't use the monitor's time zone. */
function formatUtc(time: number): string {
  return `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
