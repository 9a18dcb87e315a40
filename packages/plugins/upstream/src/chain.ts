import type { JsonObject } from '@aepkit/envelope';
import { own } from '@aepkit/utils';

/** Member of `capabilities.experimental` in which endpoints of aepkit state their chain. */
export const CHAIN_MEMBER = 'aepkit.chain';
/** Maximum number of ids in `from`, in a chain that is read or stated. */
export const MAX_CHAIN = 1000;

/**
 * An endpoint and all endpoints that it reads from, directly or not. An endpoint that finds its own
 * id in the chain of an upstream has found a loop.
 */
export interface Chain {
  readonly id: string;
  readonly from: readonly string[];
}

/** The chain of this endpoint. It changes with the chains of its upstreams. */
export class OwnChain implements Chain {
  readonly id: string;
  /** Chains of the upstreams, by their URLs. */
  readonly upstreams: Map<string, Chain> = new Map<string, Chain>();

  constructor(id: string) {
    this.id = id;
  }

  get from(): readonly string[] {
    const ids = [...this.upstreams.values()].flatMap(({ id, from }) => [id, ...from]);
    return [...new Set(ids)].slice(0, MAX_CHAIN);
  }
}

/** Returns the statement of a chain, for `capabilities.experimental`. */
export function describeChain({ id, from }: Chain): JsonObject {
  return { id, from: [...from] };
}

/**
 * Reads the chain that an endpoint states in its `capabilities`: `undefined` if it states none,
 * `invalid` if the statement is malformed or too long.
 */
export function readChain(capabilities: unknown): Chain | 'invalid' | undefined {
  const chain = own(own(capabilities, 'experimental'), CHAIN_MEMBER);
  if (chain === undefined) return undefined;
  const id = own(chain, 'id');
  const from = own(chain, 'from');
  return isId(id) && Array.isArray(from) && from.length <= MAX_CHAIN && from.every(isId)
    ? { id, from }
    : 'invalid';
}

function isId(value: unknown): value is string {
  return typeof value === 'string' && value.length > 0 && value.length <= 256;
}
