import type { Peer } from '@aepkit/binding';
import { jsonWeight } from '@aepkit/utils';

/** Maximum size of what a peer declares in its `hello`. It's kept as long as the connection. */
export const MAX_DECLARATION_BYTES = 16_384;

/** Estimates the memory for a peer's identity and capabilities, in bytes. */
export function declarationBytes({ agent, instance, card, capabilities }: Peer): number {
  const json = JSON.stringify([agent, instance, card, capabilities], (_name, value: unknown) =>
    typeof value === 'bigint' ? String(value) : value,
  );
  return jsonWeight(json);
}
