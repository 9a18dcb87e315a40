// One Event as a line of `aep tail`: time, session, type, subject, content and details.
import { type AepEvent, severityOf } from '@aepkit/envelope';
import { isObject } from '@aepkit/utils';

import { clip, escapeText, paint, stringWidth } from '../terminal.js';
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
/** Fields that most Events of their type have, and that rarely tell a reader anything. */
const ROUTINE = /^(?:duration_ms=|chars=|status=success$|trigger=user$)/;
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
    const fields = [...content, ...details].map(fieldText);
    return [time, session, event.type, ...title, ...fields].join(' ');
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
    else if ((isList && !isCustom) || ROUTINE.test(fieldText(field))) routine.push(field);
    else if (field.name !== 'tool.name' || field.value !== title[0]) content.push(field);
  }

  for (const [member, value] of Object.entries(data)) {
    const name = member.replace('_redacted', '');
    if (!WRAPPER.test(member)) {
      for (const field of flatten(member, value)) add(field, Array.isArray(value));
    } else if (name === member || !Object.hasOwn(data, name)) {
      // A redacted copy is skipped if the original is there.
      for (const field of flatten(name, [value])) content.push(field);
    }
  }
  if (title.length === 0 && !isMessageId) ids.push(...flatten('subject', subject));
  const details = [...routine, ...ids];
  return BOOKKEEPING.test(type)
    ? { title, content: [], details: [...content, ...details] }
    : { title, content, details };
}

/** Returns the scalars that aren't empty. Objects in a list don't repeat the name of the list. */
function flatten(name: string, value: unknown): Field[] {
  const parent = name.length > MAX_PREFIX_CHARS ? `${name.slice(0, MAX_PREFIX_CHARS)}…` : name;
  if (Array.isArray(value)) {
    const words = value.filter((item) => typeof item !== 'object');
    const nested: unknown[] = value.filter((item) => typeof item === 'object');
    return [words.join(' '), ...nested].flatMap((item) =>
      flatten(isObject(item) ? '' : parent, item),
    );
  }
  if (isObject(value)) {
    const prefix = parent && `${parent}.`;
    return Object.entries(value).flatMap(([member, item]) => flatten(prefix + member, item));
  }
  const text = String((value as string | number | boolean | null) ?? '')
    .replace(COLOR_CODE, '')
    .trim();
  const line = text.replace(/\r?\n/g, '\\n').replaceAll('\t', '\\t');
  return line === '' ? [] : [{ name: escapeText(name), value: escapeText(line) }];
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
