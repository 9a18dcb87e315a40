import type { AepEvent } from '@aepkit/envelope';
import { memberPath, own } from '@aepkit/utils';

import { payloadChecks, type SchemaError } from '#payload-checks';

import type { PayloadOf, PayloadType } from './generated/payloads.js';
import {
  createIssueList,
  type IssueList,
  type IssueOptions,
  type PayloadIssue,
  report,
} from './payload-issue.js';

/**
 * Checks `data` against the schema of its type (AEP-0002 §5). Returns an empty list if it is valid,
 * if there is no `data`, or if the type has no schema, such as vendor types. Members that the
 * schema does not list are valid. Only own properties count.
 *
 * Endpoints must not reject Events because of this check (AEP-0003 §3.2).
 *
 * @example
 * ```ts
 * validatePayload(event).map((issue) => issue.message); // ['$.data.tool.name: is required']
 * ```
 */
export function validatePayload(event: AepEvent, options?: IssueOptions): readonly PayloadIssue[] {
  const list = createIssueList(options);
  const data = own(event, 'data');
  const check = payloadChecks.get(event.type);
  if (data === undefined || check === undefined) return list.issues;

  // Collect one issue beyond the limit to detect overflow. Each issue can take two ajv errors.
  const maxErrors = 2 * (list.max + 1);
  if (check.call({ maxErrors }, data)) return list.issues;

  for (const error of check.errors) reportError(list, error);
  return list.issues;
}

function reportError(list: IssueList, { keyword, params, instancePath }: SchemaError): void {
  const path = toPath(instancePath);
  switch (keyword) {
    case 'required':
      report(list, 'missing-member', memberPath(params.missingProperty, path), 'is required');
      break;
    case 'type':
      report(list, 'wrong-type', path, `must be of type ${[params.type].flat().join(' or ')}`);
      break;
    case 'enum':
      report(list, 'unknown-value', path, `must be one of ${params.allowedValues.join(', ')}`);
      break;
    case 'minimum':
    case 'maximum':
      report(list, 'out-of-range', path, `must be ${params.comparison} ${params.limit}`);
      break;
    case 'format':
      report(list, 'invalid-format', path, `is not a ${params.format}`);
      break;
    case 'if':
      // The keyword that failed in `then` has its own error.
      break;
  }
}

/** Turns `/fields/0/id` into `$.data.fields[0].id`. No schema has a number or a slash in a name. */
function toPath(pointer: string): string {
  let path = '$.data';
  for (const step of pointer.split('/').slice(1)) {
    path = /^\d+$/.test(step) ? `${path}[${step}]` : memberPath(step, path);
  }
  return path;
}

/**
 * Returns the payload of an Event with its TypeScript type. Returns `undefined` if the Event has
 * another type or no `data`, or if `data` does not match its schema. Members that a vendor added
 * are in the result, too, but without a type.
 *
 * @example
 * ```ts
 * const tool = payloadOf(event, 'tool.failed')?.tool.name;
 * ```
 */
export function payloadOf<Type extends PayloadType>(
  event: AepEvent,
  type: Type,
): PayloadOf<Type> | undefined {
  if (
    event.type !== type ||
    !Object.hasOwn(event, 'data') ||
    validatePayload(event, { maxIssues: 1 }).length > 0
  ) {
    return undefined;
  }
  return event.data as PayloadOf<Type> | undefined;
}
