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
  const source = preview?.request;
  if (source === undefined) return payload;
  const texts = defined({
    prompt: ownString(source, 'prompt'),
    options: relabel(own(payload, 'options'), source.options),
    fields: relabel(own(payload, 'fields'), source.fields),
  });
  return { ...payload, ...texts };
}

function relabel(items: unknown, source: unknown): unknown[] | undefined {
  if (!Array.isArray(items)) return undefined;
  const originals = new Map(elementsOf(source).map((original) => [own(original, 'id'), original]));
  return items.map((item: unknown) => {
    if (!isObject(item)) return item;
    const original = originals.get(item.id);
    const choices = relabel(item.choices, own(original, 'choices'));
    return { ...item, ...defined({ label: ownString(original, 'label'), choices }) };
  });
}
