// Shows the questions of agents to people.
import { formatDuration, readGuardrailReason } from '@aepkit/activity';
import { clip, escapeText, paint, stringWidth } from '@aepkit/commands';
import { type AepEvent, captureOf, type JsonValue, timeMs } from '@aepkit/envelope';
import {
  ALWAYS_ALLOW,
  findRule,
  leavesSandbox,
  type Preview,
  SANDBOX_WARNING,
} from '@aepkit/preview';
import { type Choice, parseChoices } from '@aepkit/taxonomy';
import { elementsOf, own, ownString } from '@aepkit/utils';

import { findDescription, markLine, previewLines, quote } from './preview-text.js';

/** Maximum number of lines of a prompt. A permission prompt is never cut. */
const MAX_PROMPT_LINES = 40;
const MAX_LINE_COLUMNS = 400;
const MAX_CONTEXT_COLUMNS = 600;

/** Returns a question for people: agent, subject, text, options, and the fields of a form. */
export function requestLines(event: AepEvent, now: number, preview?: Preview): string[] {
  const data = event.data ?? {};
  const prompt = ownString(data, 'prompt') ?? '';
  const isPermission = data.kind === 'permission';
  const lines = [
    ...headingLines(event, now),
    ...(isPermission ? permissionLines(prompt, preview) : promptLines(prompt)),
  ];
  if (preview && readGuardrailReason(data)) lines.push(...previewLines(preview));
  if (leavesSandbox(data)) lines.push(paint.red(`  ${SANDBOX_WARNING}`));

  if (data.context !== undefined) {
    const context = escapeText(JSON.stringify(data.context));
    lines.push(paint.dim(`  ${isPermission ? context : clip(context, MAX_CONTEXT_COLUMNS)}`));
  }
  const options = parseChoices(data.options);
  if (options.length > 0) lines.push(`  options: ${options.map(choiceText).join(', ')}`);
  lines.push(...ruleLines(data));
  const level = captureOf(event);
  if (level === 'none' || level === 'metadata') {
    lines.push(paint.dim(`  the text was not stored (capture level ${level})`));
  }
  return [...lines, ...elementsOf(data.fields).flatMap((field) => fieldLines(field, preview))];
}

/** Returns the whole rule of the option that allows a call for good. */
function ruleLines(data: unknown): string[] {
  const rule = findRule(data);
  if (rule === undefined) return [];
  const heading = `  ${ALWAYS_ALLOW} also allows this, ${markLine(rule.scope)}:`;
  return [heading, ...rule.patterns.map((pattern) => quote(markLine(pattern)))];
}

function headingLines(event: AepEvent, now: number): string[] {
  const id = paint.bold(escapeText(event.id));
  const run = event.run === undefined ? '' : `  run ${event.run}`;
  const origin = escapeText(`${event.agent}  session ${event.session ?? ''}${run}`);
  const when = `${formatDuration(now - timeMs(event.time))} ago${expiryText(event, now)}`;
  const kind = paint.yellow(escapeText(ownString(event.data, 'kind') ?? 'other'));
  const subject = event.subject === undefined ? '' : ` ${paint.bold(escapeText(event.subject))}`;
  return [`${id}  ${origin}  ${paint.dim(when)}`, `  ${kind}${subject}`];
}

function expiryText({ data }: AepEvent, now: number): string {
  const leftMs = Date.parse(ownString(data, 'expires_at') ?? '') - now;
  if (Number.isNaN(leftMs)) return '';
  return leftMs > 0 ? `, expires in ${formatDuration(leftMs)}` : ', expired';
}

/** Returns all of a permission prompt. A preview replaces the part after the first line. */
function permissionLines(prompt: string, preview: Preview | undefined): string[] {
  const stored = prompt.split('\n').map((line) => quote(markLine(line)));
  const kept = preview === undefined || preview.blocks.length === 0 ? stored : stored.slice(0, 1);
  const lines = preview === undefined ? kept : [...kept, ...previewLines(preview)];
  if (lines.length <= MAX_PROMPT_LINES) return lines;
  // Empty lines can push the part that matters off the screen.
  return [...lines, paint.red(`  this call has ${lines.length} lines. Scroll up to read all`)];
}

function promptLines(prompt: string): string[] {
  const all = prompt.split(/\r\n|\n|\r/).map(escapeText);
  const lines = all.slice(0, MAX_PROMPT_LINES).map((line) => quote(clip(line, MAX_LINE_COLUMNS)));
  // The beginning of a command can look harmless, and spaces can push the ellipsis out of sight.
  if (all.some((line) => stringWidth(line) > MAX_LINE_COLUMNS)) {
    lines.push(
      paint.red('  long lines are cut. Before you answer, read them with: aep inbox --json'),
    );
  }
  const hidden = all.length - MAX_PROMPT_LINES;
  if (hidden > 0) lines.push(paint.dim(`  … ${hidden} more lines; --json shows all of it`));
  return lines;
}

function fieldLines(field: JsonValue, preview: Preview | undefined): string[] {
  const id = ownString(field, 'id') ?? '';
  const ofChoices = parseChoices(own(field, 'choices')).flatMap((choice) => {
    const description = findDescription(preview, id, choice.id);
    return description === undefined ? [] : `${markLine(choice.label)}: ${description}`;
  });
  const descriptions = [findDescription(preview, id) ?? [], ofChoices].flat();
  return [fieldLine(field), ...descriptions.map(quote)];
}

function fieldLine(field: JsonValue): string {
  const read = (name: string): string => escapeText(ownString(field, name) ?? '');
  const label = clip(read('label'), MAX_LINE_COLUMNS);
  const marks = ['required', 'multi', 'other'].filter((mark) => own(field, mark) === true);
  const line = `  ${read('id')}: ${label} (${[read('type'), ...marks].join(', ')})`;
  const choices = parseChoices(own(field, 'choices')).map(choiceText);
  return choices.length === 0 ? line : `${line}: ${choices.join(', ')}`;
}

/**
 * Returns a choice for people. It always has the id, because the agent gets that, and a label can
 * be misleading.
 */
export function choiceText({ id, label }: Choice): string {
  // A rule must not be cut, so it has lines of its own.
  if (findRule({ options: [{ id, label }] }) !== undefined) return `${id} (with the rule shown)`;
  return label === id || label === ''
    ? escapeText(id)
    : `${escapeText(id)} (${clip(escapeText(label), 80)})`;
}
