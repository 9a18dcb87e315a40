// A request as a card for the terminal. Our own lines begin in the first column and an agent's are
// indented, so that an agent can't imitate a warning or the prompt.
import { clip, clipOrPad, escapeText, oneLine, paint, stringWidth } from '@aepkit/commands';
import { type AepEvent, captureOf, type JsonValue, timeMs } from '@aepkit/envelope';
import {
  describeGuardrailReason,
  formatAge,
  isGeneralPrompt,
  phraseWant,
  readGuardrailReason,
  readPermission,
} from '@aepkit/model/activity';
import { findRule, HAS_DETOURS, keepWordOrder, type Preview } from '@aepkit/model/preview';
import type { Choice } from '@aepkit/taxonomy';
import { parseChoices } from '@aepkit/taxonomy/internal';
import { elementsOf, own, ownString, quoteWord, stringifyExactJson } from '@aepkit/utils';

import {
  describeOnlyFile,
  findDescription,
  markCodeLines,
  markLine,
  previewLines,
  quote,
  warningLines,
} from './preview-text.js';
import type { RequestContext } from './request-context.js';

/** These limits don't apply to permission prompts, which are never truncated. */
const MAX_PROMPT_LINES = 40;
const MAX_LINE_COLUMNS = 400;
const MAX_CONTEXT_COLUMNS = 600;

/** A longer input may not fit on the screen together with its prompt. */
const MAX_VISIBLE_LINES = 16;
const MAX_CARD_COLUMNS = 96;
const MIN_TITLE_COLUMNS = 20;
const MAX_LABEL_COLUMNS = 80;

/** What a card shows besides the request itself. */
export interface Card extends RequestContext {
  readonly now: number;
  /** The terminal's width in columns. */
  readonly width: number;
  /** Its position in the queue, such as `1 of 3`. */
  readonly position: string;
  readonly preview?: Preview | undefined;
}

/** Renders a request's card: who is asking, the complete input, and any warnings. */
export function requestLines(event: AepEvent, card: Card): string[] {
  const data = event.data ?? {};
  const level = captureOf(event);
  const body = [
    ...inputLines(event, card),
    ...elementsOf(data.fields).flatMap((field) => fieldLines(field, card.preview)),
    ...contextLines(data),
  ];
  const notes: string[] = [];
  // Empty lines can push the part that matters off the screen.
  if (body.length > MAX_VISIBLE_LINES) {
    notes.push(paint.red(`This request has ${body.length} lines. Scroll up to read all of it.`));
  }
  if (level === 'none' || level === 'metadata') {
    notes.push(paint.dim(`Your privacy setting hides the text (capture level ${level}).`));
  }
  if (card.lastCommand !== undefined) notes.push(`Last command: ${card.lastCommand}`);
  const warnings = [...ruleLines(data), ...warningLines(data, card.preview)];
  const bodyBlock = body.length === 0 ? [] : [...body, ''];
  return [titleLine(event, card), originLine(event, card), '', ...bodyBlock, ...notes, ...warnings];
}

export function formatAnswerCommand({ id, data }: AepEvent): string {
  const request = escapeText(quoteWord(id));
  const options = parseChoices(data?.options);
  const ids = options.map((option) => option.id);
  if (own(data, HAS_DETOURS) === true) {
    return `aep inbox allow ${request} --confirm-paths, or aep inbox deny ${request}`;
  }
  if (ids.includes('allow') && ids.includes('deny')) return `aep inbox allow|deny ${request}`;
  if (options.length > 0) {
    return `aep inbox answer ${request} --option ID, with one of: ${options.map(choiceText).join(', ')}`;
  }
  if (data?.kind !== 'form') return `aep inbox answer ${request} --text TEXT`;
  return `aep inbox answer ${request} --values JSON. To see the field ids, add --json`;
}

function titleLine(event: AepEvent, { title, position, now, width }: Card): string {
  const remainingMs = Date.parse(ownString(event.data, 'expires_at') ?? '') - now;
  const time = Number.isNaN(remainingMs)
    ? `waiting ${formatAge(now - timeMs(event.time))}`
    : `${formatAge(remainingMs)} left`;
  const state = `${position} · ${time}`;
  const titleWidth = Math.max(
    MIN_TITLE_COLUMNS,
    Math.min(width, MAX_CARD_COLUMNS) - state.length - 2,
  );
  return `${paint.bold(clipOrPad(oneLine(title), titleWidth))}  ${paint.dim(state)}`;
}

function originLine({ data, subject }: AepEvent, card: Card): string {
  const kind = ownString(data, 'kind') ?? 'other';
  const file = kind === 'permission' ? describeOnlyFile(card.preview) : undefined;
  const action =
    file === undefined ? oneLine(phraseWant({ kind, tool: subject ?? null })) : `wants to ${file}`;
  return [...card.origin.map(oneLine), paint.yellow(`${oneLine(card.agent)} ${action}`)].join(
    ' · ',
  );
}

function inputLines(event: AepEvent, card: Card): string[] {
  const { agent, data, subject } = event;
  const prompt = ownString(data, 'prompt') ?? '';
  if (data?.kind === 'permission') return permissionLines(prompt, subject, card);
  if (data?.kind === 'form' && isGeneralPrompt(prompt, agent, subject)) return [];
  const guardrail = data?.kind === 'other' ? readGuardrailReason(data) : undefined;
  if (guardrail === undefined) return prompt === '' ? [] : promptLines(prompt);
  const failure = guardrail.rule === 'failures' ? (card.lastFailure ?? []) : [];
  const lines = [describeGuardrailReason(guardrail), ...failure].map(quote);
  return card.preview === undefined
    ? lines
    : [...lines, ...previewLines(card.preview, 'Changed in')];
}

/** Renders a permission prompt in full. A preview replaces everything after its first line. */
function permissionLines(prompt: string, tool: string | undefined, card: Card): string[] {
  const { preview } = card;
  const hasBlocks = preview !== undefined && preview.blocks.length > 0;
  const promptText = hasBlocks ? `${prompt.split('\n', 1)[0] ?? ''}\n` : prompt;
  // The card already names the tool, but a heading that names another one has to stay.
  const isOwnHeading = readPermission(promptText.split(/ — |\n/, 1)[0] ?? '').what === tool;
  const { what, why } = isOwnHeading ? readPermission(promptText) : { what: promptText, why: null };
  const lines = what === '' ? [] : what.replace(/\n$/, '').split('\n');
  return [
    ...markCodeLines(lines).map(quote),
    ...(preview === undefined ? [] : previewLines(preview)),
    ...(why === null ? [] : ['', `Agent's reason: ${markLine(why)}`]),
  ];
}

function contextLines(data: NonNullable<AepEvent['data']>): string[] {
  if (data.context === undefined) return [];
  const context = escapeText(stringifyExactJson(data.context));
  return [
    quote(data.kind === 'permission' ? keepWordOrder(context) : clip(context, MAX_CONTEXT_COLUMNS)),
  ];
}

/** Returns the whole rule that "always allow" would save. */
function ruleLines(data: unknown): string[] {
  const rule = findRule(data);
  if (rule === undefined) return [];
  const heading = `"Always allow" also covers this, ${markLine(rule.scope)}:`;
  return [heading, ...markCodeLines(rule.patterns).map(quote)];
}

function promptLines(prompt: string): string[] {
  const allLines = prompt.split(/\r\n|\n|\r/).map(escapeText);
  const lines = allLines
    .slice(0, MAX_PROMPT_LINES)
    .map((line) => quote(clip(line, MAX_LINE_COLUMNS)));
  // The beginning of a command can look harmless, and spaces can push the ellipsis out of sight.
  if (allLines.some((line) => stringWidth(line) > MAX_LINE_COLUMNS)) {
    lines.push(
      paint.red('Long lines are cut. Before you answer, read them with: aep inbox --json'),
    );
  }
  const hiddenCount = allLines.length - MAX_PROMPT_LINES;
  if (hiddenCount > 0) {
    lines.push(paint.dim(`… ${hiddenCount} more lines. To read them, add --json`));
  }
  return lines;
}

function fieldLines(field: JsonValue, preview: Preview | undefined): string[] {
  const id = ownString(field, 'id') ?? '';
  const formatLabel = (label: string, ...ids: string[]): string =>
    [markLine(clip(label, MAX_LINE_COLUMNS)), findDescription(preview, ...ids) ?? []]
      .flat()
      .join(': ');
  const choices = parseChoices(own(field, 'choices')).map(
    (choice) => `  - ${formatLabel(choice.label || choice.id, id, choice.id)}`,
  );
  return [formatLabel(ownString(field, 'label') ?? id, id), ...choices].map(quote);
}

/** Always shows the id, because that's what the agent receives and a label can be misleading. */
export function choiceText({ id, label }: Choice): string {
  // A rule must never be truncated, so the card shows it separately.
  if (findRule({ options: [{ id, label }] }) !== undefined) return `${id} (with the rule shown)`;
  return label === id || label === ''
    ? escapeText(id)
    : `${escapeText(id)} (${clip(escapeText(label), MAX_LABEL_COLUMNS)})`;
}
