import { effect, signal } from '@preact/signals';
import type { ComponentProps } from 'preact';

import { questions } from '../live.js';
import { LoadError } from '../load.js';
import type { RequestCard } from '../request-card.js';

const script = signal<{ readonly Card?: typeof RequestCard; readonly error?: unknown }>({});

// Load with the first question, also if its card is not in view: a key can open and focus it.
effect(() => {
  if (questions.value.length === 0 || script.peek().Card !== undefined) return;
  import('../request-card.js').then(
    ({ RequestCard: Card }) => {
      script.value = { Card };
    },
    (error: unknown) => {
      script.value = { error };
    },
  );
});

/** The card of a question. Its script is loaded on demand, to keep the first view small. */
export function LazyCard(props: ComponentProps<typeof RequestCard>) {
  const { Card, error } = script.value;
  if (Card !== undefined) return <Card {...props} />;
  // Browsers remember a failed import, and an upgrade renames the script. So load the whole page.
  return <LoadError error={error} reload={() => location.reload()} />;
}
