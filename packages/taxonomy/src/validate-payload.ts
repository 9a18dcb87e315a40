import type { AepEvent } from '@aepkit/envelope';
import { own } from '@aepkit/utils';

import type { PayloadOf, PayloadType } from './generated/payloads.js';
import { validators } from './generated/validators.js';
import { issueList, type IssueOptions, type PayloadIssue } from './payload-issue.js';

/**
 * Checks `data` against the schema of its type (AEP-0002 §5). Returns an empty list if it is valid,
 * if there is no `data`, or if the type has no schema, such as vendor types. Members that the
 * schema does not list are valid. Only own properties count.
 *
 * Endpoints must not reject Events because of this check (AEP-0003 §3.2).
 *
 * @example
 * validatePayload(event).map((issue) => issue.message); // ['$.data.tool.name: is required']
 */
export function validatePayload(event: AepEvent, options?: IssueOptions): readonly PayloadIssue[] {
  const list = issueList(options);
  const data = own(event, 'data');
  if (data !== undefined) validators.get(event.type)?.(data, list, '$.data');
  return list.issues;
}

/**
 * Returns the payload of an Event with its TypeScript type. Returns `undefined` if the Event has
 * another type or no `data`, or if `data` does not match its schema. Members that a vendor added
 * are in the result, too, but without a type.
 *
 * @example
 * const tool = payloadOf(event, 'tool.failed')?.tool.name;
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
