import { isDeepStrictEqual } from 'node:util';

import { own } from '@aepkit/utils';

/** An Event, a frame or another JSON object. */
export type Message = Readonly<Record<string, unknown>>;

export function expectEqual(subject: string, actual: unknown, expected: unknown): void {
  if (isDeepStrictEqual(actual, expected)) return;
  throw new Error(`${subject}: expected ${formatValue(expected)}, got ${formatValue(actual)}`);
}

/** Asserts that the message has these members. It may have others. */
export function expectMembers(subject: string, actual: unknown, expected: Message): void {
  const members = Object.keys(expected).map((name) => [name, own(actual, name)]);
  expectEqual(subject, Object.fromEntries(members), expected);
}

/** Asserts that the value is a list of versions that includes 0.1. */
export function expectVersions(subject: string, versions: unknown): void {
  if (Array.isArray(versions) && versions.includes('0.1')) return;
  expectEqual(subject, versions, ['0.1']);
}

function formatValue(value: unknown): string {
  return value === undefined ? 'nothing' : JSON.stringify(value);
}

/** Accepts any 4xx, for cases where the specification doesn't fix the status. */
export function expectRefusal(subject: string, status: number): void {
  if (!isRefusal(status)) throw new Error(`status for ${subject}: expected 4xx, got ${status}`);
}

export function isRefusal(status: number): boolean {
  return status >= 400 && status < 500;
}
