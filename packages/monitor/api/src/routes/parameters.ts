// Parameters that several routes share. Times are in milliseconds since 1970.
import * as Type from 'typebox';

import { COMMAS, withDefault } from '../schema.js';

const MAX_FOLDERS = 40;

/** Returns a parameter for an integer that is not negative. */
export function integer(description: string, minimum = 0, maximum = Number.MAX_SAFE_INTEGER) {
  return Type.Integer({ description, minimum, maximum });
}

/** Returns a parameter for any string. */
export function string(description: string) {
  return Type.String({ description });
}

/** Returns a parameter for a list. A query repeats the parameter, or has commas between items. */
export function list<Item extends Type.TSchema>(description: string, item: Item) {
  return Type.Array(item, { description, [COMMAS]: true });
}

/** Returns a parameter for folders. A query must repeat it, because a path can contain commas. */
export function folders(description: string) {
  return Type.Array(Type.String(), { description, maxItems: MAX_FOLDERS });
}

/** Returns the parameter for the number of rows in a response. */
export function limit({ max, byDefault }: { readonly max: number; readonly byDefault: number }) {
  return withDefault(integer('maximum number of rows in the response', 1, max), byDefault);
}

/** A filter in attr-match. */
export const FILTER = string('filter in attr-match, such as `{"type":"tool.*"}`');

/** The session in a path. */
export const SESSION_ID = integer('`sessionId` of the session');

/** The person, or the sender, whose sessions a response is about. */
export const PERSON = string('only sessions of this person or sender: see `/api/senders`');
