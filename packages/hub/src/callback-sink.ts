import type { Sink } from '@aepkit/binding';
import type { AepEvent } from '@aepkit/envelope';

/** Returns a sink for a consumer in the same process. It is never full, and ignores gaps. */
export function callbackSink(onEvent: (event: AepEvent) => void): Sink {
  const write: Sink['write'] = ({ deliveries }) => {
    for (const { wire } of deliveries) onEvent(wire.event);
    return true;
  };
  return {
    write,
    drained: () => Promise.resolve(),
    exhausted: () => undefined,
    close: () => undefined,
  };
}
