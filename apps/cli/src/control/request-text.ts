import { formatDuration } from '@aepkit/activity';
import { type AepEvent, captureOf, type JsonValue } from '@aepkit/envelope';
import { elementsOf, own, ownString, timeMs } from '@aepkit/envelope/internal';

import { clip, escapeText, paint, stringWidth } from '../terminal.js';

/** Maximum number of lines of a prompt. */
const MAX_PROMPT_LINES = 40;
const MAX_LINE = 400;
const MAX_CONTEXT = 600;

/** An option of a question, or a choice in a form. */
export interface Choice {
  readonly id: string;
  readonly label: string;
}

/** Returns a question for people: agent, subject, text, options, and the fields of a form. */
export function requestLines(event: AepEvent, now: number): string[] {
  const data = event.data ?? {};
  const head = [paint.bold(escapeText(event.id)), escapeText(event.agent), `session ${escapeText(event.session ?? '')}`, ...(event.run === undefined ? [] : [`run ${escapeText(event.run)}`])];
  const leftMs = Date.parse(ownString(data, 'expires_at') ?? '') - now;
  const expiry = leftMs > 0 ? `, expires in ${formatDuration(leftMs)}` : ', expired';
  const when = `${formatDuration(now - timeMs(event.time))} ago${Number.isNaN(leftMs) ? '' : expiry}`;
  const lines = [`${head.join('  ')}  ${paint.dim(when)}`, `  ${paint.yellow(escapeText(ownString(data, 'kind') ?? 'other'))}${event.subject === undefined ? '' : ` ${paint.bold(escapeText(event.subject))}`}`];
  const prompt = (ownString(data, 'prompt') ?? '').split(/\r\n|\n|\r/);
  // Each line starts with a bar, so that a prompt cannot imitate our own lines, such as the options.
  lines.push(...prompt.slice(0, MAX_PROMPT_LINES).map((line) => `  | ${clip(escapeText(line), MAX_LINE)}`));
  // The beginning of a command can look harmless, and spaces can push the ellipsis out of sight.
  if (prompt.some((line) => stringWidth(escapeText(line)) > MAX_LINE)) lines.push(paint.red('  long lines are cut. Before you answer, read them with: aep inbox --json'));
  if (prompt.length > MAX_PROMPT_LINES) lines.push(paint.dim(`  … ${prompt.length - MAX_PROMPT_LINES} more lines; --json shows all of it`));
  if (data.context !== undefined) lines.push(paint.dim(`  ${clip(escapeText(JSON.stringify(data.context)), MAX_CONTEXT)}`));
  const options = choicesOf(data.options);
  if (options.length > 0) lines.push(`  options: ${options.map(choiceText).join(', ')}`);
  const level = captureOf(event);
  if (level === 'none' || level === 'metadata') lines.push(paint.dim(`  the text was not stored (capture level ${level})`));
  return [...lines, ...elementsOf(data.fields).map(fieldLine)];
}

function fieldLine(field: JsonValue): string {
  const [id, label = '', type] = ['id', 'label', 'type'].map((name) => escapeText(ownString(field, name) ?? ''));
  const marks = [type, ...['required', 'multi', 'other'].filter((mark) => own(field, mark) === true)];
  const choices = choicesOf(own(field, 'choices')).map(choiceText);
  return `  ${id}: ${clip(label, MAX_LINE)} (${marks.join(', ')})${choices.length === 0 ? '' : `: ${choices.join(', ')}`}`;
}

/** Returns whether the question can be answered with a command. Undefined if it does not say (AEP-0008). */
export function isAnswerable(event: AepEvent): boolean | undefined {
  const via = own(event.data, 'respond_via');
  return Array.isArray(via) ? via.includes('control') : undefined;
}

/** Returns the valid choices in an unchecked list. */
export function choicesOf(list: unknown): Choice[] {
  return elementsOf(list).flatMap((choice) => {
    const id = ownString(choice, 'id');
    return id === undefined ? [] : { id, label: ownString(choice, 'label') ?? id };
  });
}

/** Returns a choice for people. It always has the id, because the agent gets that, and a label can be misleading. */
export function choiceText({ id, label }: Choice): string {
  return label === id || label === '' ? escapeText(id) : `${escapeText(id)} (${clip(escapeText(label), 80)})`;
}
