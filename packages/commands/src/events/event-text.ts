import { type AepEvent, type JsonObject, severityOf } from '@aepkit/envelope';
import {
  checkEmission,
  type PayloadIssue,
  payloadSchemas,
  validatePayload,
} from '@aepkit/taxonomy';
import { isObject, memberPath } from '@aepkit/utils';

import { clip, escapeText, paint } from '../terminal.js';
import { formatTime } from '../time.js';

const MAX_SUMMARY_COLUMNS = 160;
const COLORS = {
  debug: String,
  info: String,
  notice: paint.yellow,
  warning: paint.yellow,
  error: paint.red,
  critical: paint.red,
};

/** Formats an Event on one line: time, session, type (colored by severity), subject and payload. */
export function eventLine(event: AepEvent): string {
  const parts = [
    paint.dim(formatEventTime(event.time)),
    paint.cyan(escapeText(event.session ?? event.agent)),
    COLORS[severityOf(event)](event.type),
  ];
  if (event.subject !== undefined) parts.push(paint.bold(escapeText(event.subject)));
  const summary = [...formatTokens(event), ...formatScalars(event.data ?? {})].join(' ');
  if (summary !== '') parts.push(paint.dim(clip(escapeText(summary), MAX_SUMMARY_COLUMNS)));
  return parts.join(' ');
}

function formatEventTime(time: string): string {
  const ms = Date.parse(time);
  // An Event can have a leap second, which `Date` rejects.
  return Number.isNaN(ms) ? escapeText(time) : formatTime(ms, Date.now());
}

/** A usage Event has its tokens in a list, with an entry for each model. */
function formatTokens({ type, data }: AepEvent): string[] {
  const models = type.endsWith('.run.usage') ? data?.models : undefined;
  if (!Array.isArray(models)) return [];
  return models.flatMap((model) => (isObject(model) ? formatScalars(model) : []));
}

/** Returns the scalar members of a payload as `name=value`, two levels deep. */
function formatScalars(data: JsonObject, prefix = ''): string[] {
  return Object.entries(data).flatMap(([name, value]) => {
    if (typeof value !== 'object') return `${prefix}${name}=${value}`;
    return isObject(value) && prefix === '' ? formatScalars(value, `${name}.`) : [];
  });
}

/** Checks an Event's payload schema and the rules for emitters. */
export function eventIssues(event: AepEvent): PayloadIssue[] {
  return [...validatePayload(event), ...checkEmission(event)];
}

/** Formats a validation issue, without repeating a path that its message already starts with. */
export function issueText({ code, path, message }: Record<'code' | 'path' | 'message', string>) {
  const prefix = `${path}: `;
  return `${code} at ${path}: ${message.startsWith(prefix) ? message.slice(prefix.length) : message}`;
}

/** The part of a JSON schema that lists members. */
interface ObjectSchema {
  readonly properties?: Readonly<Record<string, ObjectSchema>>;
}

/**
 * Returns the paths of payload members that aren't in the type's schema. They're allowed (AEP-0002
 * §5), but in a handwritten payload they're usually typos, and they count as `metadata`, so every
 * reader sees them.
 */
export function unknownMembers({ type, data }: AepEvent): string[] {
  const schema = new Map<string, ObjectSchema>(Object.entries(payloadSchemas)).get(type);
  return data === undefined || schema === undefined
    ? []
    : collectUnknownPaths(data, schema, '$.data');
}

function collectUnknownPaths(value: unknown, { properties }: ObjectSchema, path: string): string[] {
  if (properties === undefined || !isObject(value)) return [];
  return Object.entries(value).flatMap(([name, member]) => {
    const childPath = memberPath(name, path);
    const childSchema = Object.hasOwn(properties, name) ? properties[name] : undefined;
    return childSchema === undefined
      ? [childPath]
      : collectUnknownPaths(member, childSchema, childPath);
  });
}
