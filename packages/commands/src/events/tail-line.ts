// One Event as a line of `aep tail`: time, session, type, subject, content and details.
import { type AepEvent, severityOf, type WireEvent } from '@aepkit/envelope';
import { isObject, parseExactJson } from '@aepkit/utils';

import { clip, escapeText, isPlain, paint, stringWidth } from '../terminal.js';
import { formatTime } from '../time.js';

/** Content gets this much room even if the line wraps, since a session id can fill half of it. */
const MIN_CONTENT_COLUMNS = 80;
/** The payload's room in a terminal that doesn't report its width. */
const DEFAULT_PAYLOAD_COLUMNS = 160;
/** Lines up the most frequent types. */
const TYPE_COLUMNS = 'tool.requested'.length;
/** A prefix is repeated for each member, so a long one would multiply the size of an Event. */
const MAX_PREFIX_CHARS = 64;

/** Members that only wrap the content: a call's arguments and result, and usage by model. */
const WRAPPER = /^(?:(?:args|result)(?:_redacted)?|models)$/;
const ID_NAME = /^(?:tool\.call_id|message_id)$|_digest$/;
/** A word that starts with a UUID, a ULID or a similar run, as in `ses_d5553d6d1ffeE0Kh`. */
const ID_SHAPE = /^(?:[a-z]+_)?(?:[\da-f]{8}-[\da-f]{4}-|(?=(?:[a-z]*\d){3})[a-z\d]{16})[\w.-]*$/i;
/** A vendor's type, unless it's about an agent's session, turn, call or message. */
const CUSTOM_TYPE = /^x\.(?![^.]+\.(?:session|run|tool|message)\.)/;
/** Token counts and heartbeats are so frequent that they would drown out what happened. */
const BOOKKEEPING = /\.run\.usage$|^agent\.heartbeat$/;
/** `tput sgr0` ends a color with `ESC ( B`, and `grep` and `gcc` follow theirs with `ESC [ K`. */
const COLOR_CODE = /\u001b(?:\[[\d;:]*[mK]|\(B)/g;
const SEVERITY_COLORS = {
  debug: 'dim',
  info: 'cyan',
  notice: 'yellow',
  warning: 'yellow',
  error: 'red',
  critical: 'red',
} as const;

/** Both parts are safe to print. */
interface Field {
  readonly name: string;
  readonly value: string;
}

const fieldText = ({ name, value }: Field): string => `${name}=${value}`;

/** Returns the Event with the long ids in its payload intact, which `JSON.parse` has rounded. */
export function exactEvent({ event, json }: WireEvent): AepEvent {
  return hasUnsafeNumber(event.data) ? (parseExactJson(json) as AepEvent) : event;
}

function hasUnsafeNumber(value: unknown): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return typeof value === 'object' && value !== null && Object.values(value).some(hasUnsafeNumber);
}

/**
 * Formats an Event on one line. A terminal's line is cut to fit, but a pipe's is whole, so that
 * `grep` finds all of its text. In a terminal, the session stands out unless it's `lastSession`.
 */
export function tailLine(
  event: AepEvent,
  output: { readonly isTTY?: boolean; readonly columns?: number },
  lastSession?: string,
): string {
  const { title, content, details } = splitPayload(event);
  const time = formatEventTime(event.time);
  const session = escapeText(event.session ?? event.agent);
  if (output.isTTY !== true) {
    let line = `${time} ${session} ${event.type}`;
    for (const word of title) line += ` ${word}`;
    for (const { name, value } of [...content, ...details]) line += ` ${name}=${value}`;
    return line;
  }

  const padding = ' '.repeat(Math.max(0, TYPE_COLUMNS - event.type.length));
  const headWidth = stringWidth([time, session, event.type + padding, ...title, ''].join(' '));
  const room = output.columns ? output.columns - headWidth : DEFAULT_PAYLOAD_COLUMNS;
  const isSameSession = (event.session ?? lastSession) === lastSession;
  const contentRoom = Math.max(room, MIN_CONTENT_COLUMNS);
  const text = clip(content.map(fieldText).join(' '), contentRoom);
  const parts = [
    paint.dim(time),
    (isSameSession ? paint.dim : paint.magenta)(session),
    paint[typeColor(event)](event.type) + padding,
    ...title.map(paint.bold),
  ];
  if (text !== '') parts.push(dimNames(text, content));

  // A detail is whole or left out, and is no reason for a line with content to wrap.
  let left = text === '' ? contentRoom + 1 : room - stringWidth(text);
  for (const detail of details.map(fieldText)) {
    left -= stringWidth(detail) + 1;
    if (left >= 0) parts.push(paint.dim(detail));
  }
  return parts.join(' ').trimEnd();
}

function formatEventTime(time: string): string {
  const ms = Date.parse(time);
  // An Event can have a leap second, which `Date` rejects.
  return Number.isNaN(ms) ? escapeText(time) : formatTime(ms, Date.now());
}

/** Severity alone won't do, since most emitters leave it at `info` even for a failure. */
function typeColor(event: AepEvent): keyof typeof paint {
  const { type, data } = event;
  if (/\.(?:failed|denied|rejected)$/.test(type) || data?.status === 'error') return 'red';
  if (type === 'attention.requested') return 'yellow';
  if (type === 'run.started') return 'green';
  return BOOKKEEPING.test(type) ? 'dim' : SEVERITY_COLORS[severityOf(event)];
}

/** Whether most Events of the type have this field, so that it rarely tells a reader anything. */
function isRoutine({ name, value }: Field): boolean {
  if (name === 'status') return value === 'success';
  if (name === 'trigger') return value === 'user';
  return name === 'duration_ms' || name === 'chars';
}

/** Separates what people read from the details that they only look up, with ids at the very end. */
function splitPayload({ type, subject = '', data = {} }: AepEvent) {
  // In an app's own Event, an order's number or a list of items may be the whole point.
  const isCustom = CUSTOM_TYPE.test(type);
  const looksLikeId = (text: string): boolean => !isCustom && ID_SHAPE.test(text);
  const isMessageId = subject === data.message_id;
  const title = subject === '' || isMessageId || looksLikeId(subject) ? [] : [escapeText(subject)];
  const content: Field[] = [];
  const routine: Field[] = [];
  const ids: Field[] = [];
  function add(field: Field, isList: boolean): void {
    if (ID_NAME.test(field.name) || looksLikeId(field.value)) ids.push(field);
    else if ((isList && !isCustom) || isRoutine(field)) routine.push(field);
    else if (field.name !== 'tool.name' || field.value !== title[0]) content.push(field);
  }

  for (const [member, value] of Object.entries(data)) {
    if (!WRAPPER.test(member)) {
      flatten(member, value, (field) => add(field, Array.isArray(value)));
      continue;
    }
    const name = member.replace('_redacted', '');
    // A redacted copy is skipped if the original is there.
    if (name !== member && Object.hasOwn(data, name)) continue;
    flatten(isObject(value) ? '' : name, value, (field) => content.push(field));
  }
  if (title.length === 0 && !isMessageId) flatten('subject', subject, (field) => ids.push(field));
  const details = [...routine, ...ids];
  return BOOKKEEPING.test(type)
    ? { title, content: [], details: [...content, ...details] }
    : { title, content, details };
}

/** Reports the scalars that aren't empty. Objects in a list don't repeat the name of the list. */
function flatten(name: string, value: unknown, onField: (field: Field) => void): void {
  const parent = name.length > MAX_PREFIX_CHARS ? `${name.slice(0, MAX_PREFIX_CHARS)}…` : name;
  if (Array.isArray(value)) {
    flatten(parent, value.filter((item) => typeof item !== 'object').join(' '), onField);
    for (const item of value) {
      if (typeof item === 'object') flatten(isObject(item) ? '' : parent, item, onField);
    }
  } else if (isObject(value)) {
    const prefix = parent && `${parent}.`;
    for (const [member, item] of Object.entries(value)) flatten(prefix + member, item, onField);
  } else {
    const line = toOneLine(String((value as string | number | boolean | null) ?? ''));
    if (line !== '') onField({ name: escapeText(name), value: line });
  }
}

function toOneLine(text: string): string {
  if (isPlain(text)) return text.trim();
  const trimmed = text.replace(COLOR_CODE, '').trim();
  return escapeText(trimmed.replace(/\r?\n/g, '\\n').replaceAll('\t', '\\t'));
}

/** Dims names, line breaks and flags that are off. `text` is the fields' text, or its start. */
function dimNames(text: string, fields: readonly Field[]): string {
  const lineBreak = paint.dim('\\n');
  let start = 0;
  let painted = '';
  for (const { name, value } of fields) {
    if (start >= text.length) break;
    const end = start + name.length + value.length + 2;
    const split = value === 'false' ? end : start + name.length + 1;
    painted +=
      paint.dim(text.slice(start, split)) + text.slice(split, end).replaceAll('\\n', lineBreak);
    start = end;
  }
  return painted;
}
