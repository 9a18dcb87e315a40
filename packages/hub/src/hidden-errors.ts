// An error's message can hold a query, a host or a password, and a worker can't know who'll read
// its Events. So the log keeps the message for operators, and an app's users don't get it.
import type { Principal } from '@aepkit/access';
import { isUser } from '@aepkit/access/internal/principal';
import type { DeliveryBatch } from '@aepkit/binding';
import type { WireEvent } from '@aepkit/envelope';
import { headOf, parseStored } from '@aepkit/envelope/internal';
import { DESCRIBED, HIDDEN_MESSAGE, hideErrorName } from '@aepkit/taxonomy/internal';
import { JsonEditor, own } from '@aepkit/utils';

import { SharedBatch, SharedDelivery } from './delivery.js';

const ERROR_TYPES: readonly string[] = ['run.failed', 'tool.failed', 'error.raised'];

/** A login that may read every session is an operator's. */
export function hidesErrorsFrom(reader: Principal): boolean {
  return isUser(reader) && reader.only?.sessionPrefixes !== undefined;
}

export function hideErrors(batch: DeliveryBatch): DeliveryBatch {
  if (!batch.deliveries.some(({ wire }) => hasError(wire))) return batch;
  return new SharedBatch(
    batch.deliveries.map(({ wire }) => new SharedDelivery(hideError(wire), undefined)),
  );
}

/** Replaces an error's name and message, and drops the rest, such as a stack. */
export function hideError(wire: WireEvent): WireEvent {
  if (!hasError(wire)) return wire;
  const type = own(own(wire.event.data, 'error'), 'type');
  const editor = new JsonEditor(wire.json);
  const editMember = (member: string, edit: () => boolean): boolean => {
    editor.filter('{', (name) => name !== member || edit());
    return true;
  };
  const editError = (): boolean => {
    if (editor.peek() !== '{') return false;
    editor.filter('{', (name) => {
      if (name === 'message') editor.replace(JSON.stringify(HIDDEN_MESSAGE));
      if (name === 'type') editor.replace(JSON.stringify(hideErrorName(type)));
      return name === 'message' || name === 'type';
    });
    return true;
  };
  editMember('data', () => editMember('error', editError));
  const json = editor.result();
  return { event: parseStored(json), json };
}

function hasError(wire: WireEvent): boolean {
  if (!ERROR_TYPES.includes(headOf(wire).type)) return false;
  return own(wire.event.data, 'error') !== undefined && own(wire.event, DESCRIBED) !== true;
}
