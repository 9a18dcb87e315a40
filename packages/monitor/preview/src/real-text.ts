import { defined, elementsOf, isObject, own, ownString } from '@aepkit/utils';

import type { Preview } from './preview.js';

/**
 * Overlays a stored request's payload with the unredacted prompt and labels from its preview. Only
 * text changes, so an answer to the result is also valid for the stored request.
 */
export function withRealText<Payload extends object>(
  payload: Payload,
  preview: Preview | null | undefined,
): Payload {
  const real = preview?.request;
  if (real === undefined) return payload;
  const texts = defined({
    prompt: ownString(real, 'prompt'),
    options: relabel(own(payload, 'options'), real.options),
    fields: relabel(own(payload, 'fields'), real.fields),
  });
  return { ...payload, ...texts };
}

function relabel(stored: unknown, real: unknown): unknown[] | undefined {
  if (!Array.isArray(stored)) return undefined;
  const twins = new Map(elementsOf(real).map((twin) => [own(twin, 'id'), twin]));
  return stored.map((item: unknown) => {
    if (!isObject(item)) return item;
    const twin = twins.get(item.id);
    const choices = relabel(item.choices, own(twin, 'choices'));
    return { ...item, ...defined({ label: ownString(twin, 'label'), choices }) };
  });
}
