import type { Ingress } from '@aepkit/hub';
import { ceilingOf, type CeilingOptions, resolveCeilings } from '@aepkit/taxonomy/internal';

/** Whether an Event comes from another program, and its category is captured below `full`. */
export function needsRedaction(
  type: string,
  { principal, via }: Ingress,
  levels: CeilingOptions,
): boolean {
  // An adapter has redacted its own Events. The owner's imports count as hooks, but come by a link.
  const isFromAdapter = via === 'adapter' || (via === 'connection' && principal.isHook === true);
  return !isFromAdapter && ceilingOf(resolveCeilings(levels), type) !== 'full';
}
