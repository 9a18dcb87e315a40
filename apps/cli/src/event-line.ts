import { type AepEvent, type JsonObject, severityOf } from '@aepkit/envelope';

import { clip, escapeText, type Paint, say } from './terminal.js';

/** Returns one line about an Event: time, session, type, subject and payload. The colour shows the severity. */
export function eventLine(event: AepEvent, paint: Paint): string {
  const severity = severityOf(event);
  const about = event.subject === undefined ? '' : ` ${escapeText(event.subject)}`;
  const facts = summary(event.data);
  const type = severity === 'error' || severity === 'critical' ? paint.red(event.type) : severity === 'warning' || severity === 'notice' ? paint.yellow(event.type) : event.type;
  const where = event.session === undefined ? escapeText(event.agent) : escapeText(event.session.slice(0, 13));
  return `${paint.dim(timeOf(event.time))} ${paint.cyan(where)} ${type}${paint.bold(about)}${facts === '' ? '' : ` ${paint.dim(facts)}`}`;
}

const MAX_FACTS = 160;

/** Returns the scalar members of a payload, two levels deep. */
function summary(data: JsonObject | undefined): string {
  const facts: string[] = [];
  for (const [key, value] of Object.entries(data ?? {})) {
    if (isScalar(value)) facts.push(`${key}=${String(value)}`);
    else if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
      for (const [inner, item] of Object.entries(value)) if (isScalar(item)) facts.push(`${key}.${inner}=${String(item)}`);
    }
  }
  return clip(escapeText(facts.join(' ')), MAX_FACTS);
}

function isScalar(value: unknown): value is string | number | boolean {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
}

function timeOf(time: string): string {
  const date = new Date(time);
  if (Number.isNaN(date.getTime())) return escapeText(time);
  const two = (value: number): string => String(value).padStart(2, '0');
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;
}

/** Says in a terminal that there are no Events. Scripts get no message. `resumed`: the Events of earlier runs were skipped. */
export function sayNothingShown({ filtered, resumed }: { readonly filtered: boolean; readonly resumed: boolean }): void {
  if (!process.stderr.isTTY) return;
  if (filtered) say(resumed ? 'no new Event matches' : 'no Event matches');
  else say(resumed ? 'no new Events' : 'there are no Events');
}
