import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { textOf } from '@aepkit/envelope/internal';
import { definePlugin, type Plugin } from '@aepkit/plugin';

/** Each byte has been in two buffers by then, and V8 starts a full collection after 64 MiB. */
const INTERVAL_BYTES = 4_194_304;

type Collect = (options: { readonly type: 'minor' }) => void;

/**
 * Frees the buffers of finished requests. They lie outside the heap, so V8 would let over 100 MB of
 * them pile up, and then collect the whole heap, which takes far longer than only its young part.
 * Use it only in a process of our own.
 */
export function createScavengePlugin(): Plugin {
  return definePlugin({
    name: 'scavenge',
    setup(host) {
      let collect: Collect | undefined;
      let bytes = 0;
      const close = host.store.events.onCommit(({ events }) => {
        for (const wire of events) {
          const text = textOf(wire);
          // A decoded Event fills the heap, so V8 collects in time by itself.
          if (typeof text !== 'string') bytes += text.length;
        }
        if (bytes < INTERVAL_BYTES) return;
        bytes = 0;
        collect ??= exposeCollector();
        // By then, this commit's requests have been answered.
        setImmediate(collect, { type: 'minor' });
      });
      return { close };
    },
  });
}

function exposeCollector(): Collect {
  // Each young collection asks whether a full one is due. By default, that's whenever the old part
  // has less room than the young part's size, which is nearly always in a heap as small as ours.
  setFlagsFromString('--incremental-marking-soft-trigger=50');
  setFlagsFromString('--incremental-marking-hard-trigger=90');
  // This flag only affects new contexts, so no global `gc` appears in ours.
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as Collect;
  setFlagsFromString('--no-expose-gc');
  return collect;
}
