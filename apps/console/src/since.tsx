import { formatCount, formatDuration } from '@aepkit/activity';
import { signal } from '@preact/signals';
import type { VNode } from 'preact';
import { useEffect } from 'preact/hooks';

import { send } from './api.js';
import { hasKey } from './browser-key.js';
import { time } from './format.js';
import { changed, now } from './live.js';
import { useAction, useLoad } from './load.js';
import type { Seen } from './schemas/index.js';

const RELOAD_MS = 5000;

/** News since a person looked. The collector keeps the time, so it is the same in every browser. */
export const seen = signal<Seen | undefined>(undefined);

/** News since you looked. The line is always there, so that nothing below it moves. */
export function SinceYouLooked(): VNode {
  const { data } = useLoad<Seen>('seen', changed.value, RELOAD_MS);
  useEffect(() => void (seen.value = data ?? seen.value), [data]);
  const { seenAt = 0, finished = 0, failed = 0, waitedMs = 0 } = seen.value ?? {};
  const facts = [
    ...(finished === 0 ? [] : [`${formatCount(finished, 'turn')} finished${failed === 0 ? '' : `, ${failed} failed`}.`]),
    ...(waitedMs < 1000 ? [] : [`Agents waited ${formatDuration(waitedMs)} for you.`]),
  ];
  const { run, alert } = useAction();
  const mark = async (): Promise<void> => {
    const marked = await send<Pick<Seen, 'seenAt'>>('PUT', 'seen', { at: now.value });
    seen.value = { ...marked, finished: 0, failed: 0, waitedMs: 0 };
  };
  return (
    <div class="since wrap apart">
      {seen.value !== undefined && <h1>Since you looked at {time(seenAt, now.value)}</h1>}
      <p>{seen.value === undefined ? '' : facts.length === 0 ? 'Nothing new.' : facts.join(' ')}</p>
      {facts.length > 0 && hasKey() && <button class="say" onClick={() => run(mark)}>Mark as seen</button>}
      {alert}
    </div>
  );
}
