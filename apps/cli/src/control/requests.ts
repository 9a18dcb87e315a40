// Requests are the questions of agents. This file finds the open ones, and shows them to people.
import { formatDuration } from '@aepkit/activity';
import {
  type AepEvent,
  canonicalJson,
  captureOf,
  captureRank,
  comparePositions,
  dedupeKey,
  type JsonValue,
  positionOf,
  timeMs,
  type WireEvent,
} from '@aepkit/envelope';
import { type Choice, choicesOf, gate } from '@aepkit/taxonomy';
import { BoundedMap, elementsOf, own, ownString } from '@aepkit/utils';

import { clip, escapeText, paint, stringWidth } from '../terminal.js';

/** Events that open and close requests. */
export const REQUEST_TYPES: readonly string[] = [
  'attention.requested',
  'attention.answered',
  'attention.resolved',
  'attention.timeout',
  'session.ended',
];

/**
 * Maximum number of open questions, and of remembered ends. An end can arrive before its question.
 */
const MAX_REQUESTS = 10_000;

/**
 * Finds the open questions in a stream of Events. An answer closes its question even if the answer
 * arrives first. `session.ended` closes only questions that have already arrived. Only the source
 * of a question can close it. Otherwise any emitter could hide a question.
 */
export class OpenRequests {
  readonly #open = new BoundedMap<WireEvent>(MAX_REQUESTS);
  readonly #ended = new BoundedMap<AepEvent>(MAX_REQUESTS);
  /** `source` of the latest question with each `id`, to notice two sources that use the same id. */
  readonly #sources = new BoundedMap<string>(MAX_REQUESTS);
  readonly #disputedIds = new BoundedMap<true>(MAX_REQUESTS);

  push(wire: WireEvent): void {
    const { event } = wire;
    if (event.type === 'attention.requested') this.#add(wire);
    else if (event.type === 'session.ended') {
      for (const { event: request } of [...this.#open.values()]) {
        if (isBefore(request, event)) this.#end(dedupeKey(request), event);
      }
    } else if (event.subject !== undefined && REQUEST_TYPES.includes(event.type)) {
      this.#end(dedupeKey({ source: event.source, id: event.subject }), event);
    }
  }

  /** Returns the open questions, oldest first. */
  list(): readonly WireEvent[] {
    return [...this.#open.values()].sort(
      (one, other) => Date.parse(one.event.time) - Date.parse(other.event.time),
    );
  }

  has(request: AepEvent): boolean {
    return this.#open.has(dedupeKey(request));
  }

  /** Returns the Event that ended the question. */
  endOf(request: AepEvent): AepEvent | undefined {
    return this.#ended.get(dedupeKey(request));
  }

  /**
   * Returns whether another question has the same id. An answer names only the id, so an attacker
   * could show a harmless question and get the answer for a dangerous one.
   */
  isDisputed({ id }: AepEvent): boolean {
    return this.#disputedIds.has(id);
  }

  #add(wire: WireEvent): void {
    const { event } = wire;
    const key = dedupeKey(event);
    const known = this.#open.get(key);
    const hasOtherSource = (this.#sources.get(event.id) ?? event.source) !== event.source;
    if (hasOtherSource || (known !== undefined && !isSameRequest(known, wire))) {
      this.#disputedIds.set(event.id, true);
    }
    this.#sources.set(event.id, event.source);
    const hasMoreContent =
      known === undefined || captureRank(captureOf(event)) > captureRank(captureOf(known.event));
    if (hasMoreContent && !this.#ended.has(key)) this.#open.set(key, wire);
  }

  #end(key: string, by: AepEvent): void {
    this.#open.delete(key);
    this.#ended.set(key, by);
  }
}

/**
 * Returns whether both Events have the same source and session, and the question has the lower
 * position.
 */
function isBefore(request: AepEvent, end: AepEvent): boolean {
  const [from, to] = [positionOf(request), positionOf(end)];
  if (from === undefined || to === undefined) return false;
  return (
    request.source === end.source && from.session === to.session && comparePositions(from, to) < 0
  );
}

/**
 * Returns whether two Events with the same source and id are the same question. A relay may have
 * removed content from one of them. An attacker could send another text under the same id, and get
 * the answer to the real question.
 */
export function isSameRequest(one: WireEvent, other: WireEvent): boolean {
  if (one.json === other.json) return true;
  const level = captureOf(
    captureRank(captureOf(one.event)) < captureRank(captureOf(other.event))
      ? one.event
      : other.event,
  );
  return contentOf(gate(one, level).event) === contentOf(gate(other, level).event);
}

/** Returns everything that the user sees of a question. */
function contentOf({ session, run, agent, subject, data }: AepEvent): string {
  return canonicalJson([session ?? null, run ?? null, agent, subject ?? null, data ?? null]);
}

/** Maximum number of lines of a prompt. */
const MAX_PROMPT_LINES = 40;
const MAX_LINE_COLUMNS = 400;
const MAX_CONTEXT_COLUMNS = 600;

/** Returns a question for people: agent, subject, text, options, and the fields of a form. */
export function requestLines(event: AepEvent, now: number): string[] {
  const data = event.data ?? {};
  const origin = escapeText(
    `${event.agent}  session ${event.session ?? ''}${event.run === undefined ? '' : `  run ${event.run}`}`,
  );
  const kind = paint.yellow(escapeText(ownString(data, 'kind') ?? 'other'));
  const subject = event.subject === undefined ? '' : ` ${paint.bold(escapeText(event.subject))}`;
  const leftMs = Date.parse(ownString(data, 'expires_at') ?? '') - now;
  const expiry = leftMs > 0 ? `, expires in ${formatDuration(leftMs)}` : ', expired';
  const when = `${formatDuration(now - timeMs(event.time))} ago${Number.isNaN(leftMs) ? '' : expiry}`;
  const lines = [
    `${paint.bold(escapeText(event.id))}  ${origin}  ${paint.dim(when)}`,
    `  ${kind}${subject}`,
  ];
  const prompt = (ownString(data, 'prompt') ?? '').split(/\r\n|\n|\r/);
  // Each line starts with a bar, so that a prompt cannot imitate our own lines, such as the
  // options.
  lines.push(
    ...prompt
      .slice(0, MAX_PROMPT_LINES)
      .map((line) => `  | ${clip(escapeText(line), MAX_LINE_COLUMNS)}`),
  );
  // The beginning of a command can look harmless, and spaces can push the ellipsis out of sight.
  if (prompt.some((line) => stringWidth(escapeText(line)) > MAX_LINE_COLUMNS)) {
    lines.push(
      paint.red('  long lines are cut. Before you answer, read them with: aep inbox --json'),
    );
  }
  if (prompt.length > MAX_PROMPT_LINES) {
    lines.push(
      paint.dim(`  … ${prompt.length - MAX_PROMPT_LINES} more lines; --json shows all of it`),
    );
  }
  if (data.context !== undefined) {
    lines.push(
      paint.dim(`  ${clip(escapeText(JSON.stringify(data.context)), MAX_CONTEXT_COLUMNS)}`),
    );
  }
  const options = choicesOf(data.options);
  if (options.length > 0) lines.push(`  options: ${options.map(choiceText).join(', ')}`);
  const level = captureOf(event);
  if (level === 'none' || level === 'metadata') {
    lines.push(paint.dim(`  the text was not stored (capture level ${level})`));
  }
  return [...lines, ...elementsOf(data.fields).map(fieldLine)];
}

function fieldLine(field: JsonValue): string {
  const [id, label = '', type] = ['id', 'label', 'type'].map((name) =>
    escapeText(ownString(field, name) ?? ''),
  );
  const marks = [
    type,
    ...['required', 'multi', 'other'].filter((mark) => own(field, mark) === true),
  ];
  const choices = choicesOf(own(field, 'choices')).map(choiceText);
  return `  ${id}: ${clip(label, MAX_LINE_COLUMNS)} (${marks.join(', ')})${choices.length === 0 ? '' : `: ${choices.join(', ')}`}`;
}

/**
 * Returns whether the question can be answered with a command. Undefined if it does not say
 * (AEP-0008).
 */
export function isAnswerable(event: AepEvent): boolean | undefined {
  const via = own(event.data, 'respond_via');
  return Array.isArray(via) ? via.includes('control') : undefined;
}

/**
 * Returns a choice for people. It always has the id, because the agent gets that, and a label can
 * be misleading.
 */
export function choiceText({ id, label }: Choice): string {
  return label === id || label === ''
    ? escapeText(id)
    : `${escapeText(id)} (${clip(escapeText(label), 80)})`;
}
