// Queues and budgets measure an Event by its text, but `{},` takes 20 times its size once parsed.
// A few hundred small gzipped requests would fill the heap while they wait for their turn.
import type { AepEvent } from './event.js';

const MIN_CONTAINERS = 32;
/** With fewer characters for each array or object, a text counts as dense. */
const CHARS_PER_CONTAINER = 12;

/**
 * Lets the garbage collector take the `data` of a dense Event while nobody uses it. The next access
 * parses it again.
 */
export function holdDataWeakly(event: AepEvent, text: string): AepEvent {
  if (!isDense(text) || event.data === undefined) return event;
  let held = new WeakRef(event.data);
  function get(): object {
    const data = held.deref() ?? (JSON.parse(text) as Required<AepEvent>).data;
    held = new WeakRef(data);
    return data;
  }
  return Object.defineProperty(event, 'data', { get });
}

/** Brackets in strings count too, which costs some speed at worst. */
function isDense(text: string): boolean {
  let allowed = Math.max(MIN_CONTAINERS, text.length / CHARS_PER_CONTAINER);
  for (const bracket of ['{', '[']) {
    for (let at = text.indexOf(bracket); at !== -1; at = text.indexOf(bracket, at + 1)) {
      allowed -= 1;
      if (allowed < 0) return true;
    }
  }
  return false;
}
