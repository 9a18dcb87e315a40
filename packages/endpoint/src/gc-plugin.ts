// Tunes V8's garbage collector for a log that leaves Events in their requests' bytes, as most of
// ours do. Much of the garbage is then buffers, which lie outside the heap.
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { textOf } from '@aepkit/envelope/internal';
import { definePlugin, type Plugin } from '@aepkit/plugin';

/** Each byte has been in two buffers by then, and V8 starts a full collection after 64 MiB. */
const INTERVAL_BYTES = 4_194_304;
/** Smaller Events fill the heap as fast as their buffers, so V8 collects in time by itself. */
const MIN_EVENT_BYTES = 2048;

type Collect = (options: { readonly type: 'minor' }) => void;

/** It changes flags of the whole process, so don't use it in someone else's. */
export function createGcPlugin(): Plugin {
  return definePlugin({
    name: 'gc',
    setup(host) {
      let collect: Collect | undefined;
      let bytes = 0;
      const close = host.store.events.onCommit(({ events }) => {
        for (const wire of events) {
          const text = textOf(wire);
          if (typeof text === 'string') continue;
          collect ??= tuneCollector();
          if (text.length >= MIN_EVENT_BYTES) bytes += text.length;
        }
        if (collect === undefined || bytes < INTERVAL_BYTES) return;
        bytes = 0;
        // Otherwise over 100 MB would pile up, and then V8 would collect the whole heap.
        setImmediate(collect, { type: 'minor' });
      });
      return { close };
    },
  });
}

function tuneCollector(): Collect {
  // By default, a full collection is due whenever the heap's old part has less room than its young
  // part takes, which is nearly always here.
  setFlagsFromString('--incremental-marking-soft-trigger=50');
  setFlagsFromString('--incremental-marking-hard-trigger=90');
  // A request outlives a collection while it waits for the disk, but it's never long-lived.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // This flag only affects new contexts, so no global `gc` appears in ours.
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as Collect;
  setFlagsFromString('--no-expose-gc');
  return collect;
}
