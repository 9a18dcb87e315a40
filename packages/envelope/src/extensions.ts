import { isObject, memberPath } from '@aepkit/utils';

import { type EnvelopeIssue, issueAt, LONE_SURROGATE } from './errors.js';
import type { ExtensionValue } from './event.js';

/**
 * The sixteen context attributes and `data`, in the order of AEP-0001 §5.1. Extension attributes
 * must not use these names.
 */
export const CORE_ATTRIBUTES: readonly string[] = Object.freeze([
  'aep',
  'id',
  'type',
  'subject',
  'time',
  'source',
  'agent',
  'session',
  'run',
  'step',
  'seq',
  'epoch',
  'cause',
  'traceparent',
  'severity',
  'capture',
  'data',
]);

const SECTION = 'AEP-0001 §5.4';
export const ATTRIBUTE_NAME: Readonly<RegExp> = /^[a-z0-9]{1,20}$/;

/**
 * Whether an extension attribute may have this name: `[a-z0-9]{1,20}` and not a core attribute
 * (AEP-0001 §5.4).
 */
export function isExtensionName(name: string): boolean {
  return ATTRIBUTE_NAME.test(name) && !CORE_ATTRIBUTES.includes(name);
}

/**
 * Checks extension attributes before they are merged into an Event (AEP-0001 §5.4). Returns the
 * first issue, or `undefined`.
 *
 * If there is an issue, reject the whole Event. Do not drop or rename the attribute: an overwritten
 * core attribute looks genuine to receivers.
 *
 * Codes: `reserved-name`, `invalid-name`, `invalid-extension`, `lone-surrogate`, and
 * `not-an-object` for the argument itself.
 *
 * @example
 * ```ts
 * const issue = checkExtensions(extensions);
 * if (issue !== undefined) throw new EnvelopeError(issue);
 * ```
 */
export function checkExtensions(extensions: unknown): EnvelopeIssue | undefined {
  if (!isObject(extensions)) {
    return issueAt('$', {
      code: 'not-an-object',
      section: SECTION,
      detail: 'extension attributes must be an object',
    });
  }
  for (const [name, value] of Object.entries(extensions)) {
    if (CORE_ATTRIBUTES.includes(name)) {
      return issueAt(memberPath(name), {
        code: 'reserved-name',
        section: SECTION,
        detail: 'the name is reserved for a core attribute',
      });
    }
    const issue = extensionIssue(name, value);
    if (issue !== undefined) return issue;
    if (typeof value === 'string' && !value.isWellFormed()) {
      return issueAt(memberPath(name), LONE_SURROGATE);
    }
  }
  return undefined;
}

/** Validates one extension attribute. Checking for lone surrogates is up to the caller. */
export function extensionIssue(name: string, value: unknown): EnvelopeIssue | undefined {
  if (!ATTRIBUTE_NAME.test(name)) {
    return issueAt(memberPath(name), {
      code: 'invalid-name',
      section: SECTION,
      detail: 'an extension name must be 1 to 20 lowercase letters or digits',
    });
  }
  if (isExtensionValue(value)) return undefined;
  return issueAt(memberPath(name), {
    code: 'invalid-extension',
    section: SECTION,
    detail: 'an extension attribute must be a string, an integer or a boolean',
  });
}

function isExtensionValue(value: unknown): value is ExtensionValue {
  return (
    typeof value === 'string' ||
    typeof value === 'boolean' ||
    typeof value === 'bigint' ||
    Number.isInteger(value)
  );
}
