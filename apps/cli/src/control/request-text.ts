import { type AepEvent, captureOf, type JsonValue } from '@aepkit/envelope';
import { own } from '@aepkit/envelope/internal';

import { clip, escapeText, type Paint } from '../terminal.js';

/** Maximum number of lines of a prompt. */
const MAX_PROMPT_LINES = 40;
const MAX_LINE = 400;
const MAX_CONTEXT = 600;

/** An option of a question. */
export interface OfferedOption {
  readonly id: string;
  readonly label: string;
}

/** Returns a question for people: agent, subject, text and options. */
export function requestLines({ event, now, paint }: { readonly event: AepEvent; readonly now: number; readonly paint: Paint }): string[] {
  const data = event.data ?? {};
  const head = [paint.bold(escapeText(event.id)), escapeText(event.agent), `session ${escapeText(event.session ?? '')}`, ...(event.run === undefined ? [] : [`run ${escapeText(event.run)}`])];
  const when = [ago(event.time, now), expiry(data.expires_at, now)].filter((text) => text !== '').join(', ');
  const lines = [`${head.join('  ')}  ${paint.dim(when)}`, `  ${paint.yellow(escapeText(textOf(data.kind) ?? 'other'))}${event.subject === undefined ? '' : ` ${paint.bold(escapeText(event.subject))}`}`];
  const prompt = (textOf(data.prompt) ?? '').split(/\r\n|\n|\r/);
  // Each line starts with a bar, so that a prompt cannot imitate our own lines, such as the options.
  lines.push(...prompt.slice(0, MAX_PROMPT_LINES).map((line) => `  | ${clip(escapeText(line), MAX_LINE)}`));
  if (prompt.length > MAX_PROMPT_LINES) lines.push(paint.dim(`  … ${prompt.length - MAX_PROMPT_LINES} more lines; --json shows all of it`));
  if (data.context !== undefined) lines.push(paint.dim(`  ${clip(escapeText(JSON.stringify(data.context)), MAX_CONTEXT)}`));
  const options = optionsOf(event);
  if (options.length > 0) lines.push(`  options: ${options.map(optionText).join(', ')}`);
  const level = captureOf(event);
  if (level === 'none' || level === 'metadata') lines.push(paint.dim(`  the text was not stored (capture level ${level})`));
  return lines;
}

/** Returns the fields of a form, one per line. */
export function fieldLines(event: AepEvent): string[] {
  return fieldsOf(event).map((field) => {
    const choices = list(own(field, 'choices')).map((choice) => optionText({ id: textOf(own(choice, 'id')) ?? '', label: textOf(own(choice, 'label')) ?? '' }));
    const marks = [textOf(own(field, 'type')) ?? '', ...['required', 'multi', 'other'].filter((mark) => own(field, mark) === true)];
    return `  ${escapeText(textOf(own(field, 'id')) ?? '')}: ${clip(escapeText(textOf(own(field, 'label')) ?? ''), MAX_LINE)} (${marks.join(', ')})${choices.length === 0 ? '' : `: ${choices.join(', ')}`}`;
  });
}

/** Returns whether the question can be answered with a command. Undefined if it does not say (AEP-0008). */
export function isAnswerable(event: AepEvent): boolean | undefined {
  const via = own(event.data, 'respond_via');
  return Array.isArray(via) ? via.includes('control') : undefined;
}

/** Returns the options of a question. */
export function optionsOf(event: AepEvent): OfferedOption[] {
  return list(own(event.data, 'options')).flatMap((option) => {
    const [id, label] = [textOf(own(option, 'id')), textOf(own(option, 'label'))];
    return id === undefined ? [] : [{ id, label: label ?? id }];
  });
}

/** Returns the fields of a form, unchanged. */
export function fieldsOf(event: AepEvent): readonly JsonValue[] {
  return list(own(event.data, 'fields'));
}

/** A choice: its id always, since that is what is answered, whatever its label says. */
export function optionText({ id, label }: OfferedOption): string {
  return label === id || label === '' ? escapeText(id) : `${escapeText(id)} (${clip(escapeText(label), 80)})`;
}

function ago(time: string, now: number): string {
  const seconds = Math.round((now - Date.parse(time)) / 1000);
  return Number.isNaN(seconds) ? '' : `${span(Math.max(0, seconds))} ago`;
}

function expiry(value: unknown, now: number): string {
  const left = typeof value === 'string' ? Math.round((Date.parse(value) - now) / 1000) : NaN;
  if (Number.isNaN(left)) return '';
  return left > 0 ? `expires in ${span(left)}` : 'expired';
}

function span(seconds: number): string {
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7200 ? `${Math.floor(seconds / 60)} min` : `${Math.floor(seconds / 3600)} h`;
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

function list(value: unknown): readonly JsonValue[] {
  return Array.isArray(value) ? (value as readonly JsonValue[]) : [];
}
