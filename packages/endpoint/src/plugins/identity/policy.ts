import { timeMs, type WireEvent } from '@aepkit/envelope';
import { attributesOf } from '@aepkit/envelope/internal';
import { HubError, type Ingress, type PeerConnection, type Policy } from '@aepkit/hub';
import {
  type IdentityClaims,
  IdentityError,
  type IdentityErrorCode,
  type Verifier,
} from '@aepkit/identity';
import { defined, elementsOf, own } from '@aepkit/utils';

type Verdict =
  | { readonly result: 'pending' }
  | { readonly result: 'verified'; readonly claims: IdentityClaims }
  | { readonly result: IdentityErrorCode; readonly detail: string };

/** A connected peer that has presented a document. Only a verified one has `claims`. */
export type PeerIdentity = Verdict & Pick<PeerConnection, 'agent' | 'instance'>;

const EXPIRED: Verdict = {
  result: 'card-expired',
  detail: 'the identity document has expired. Sign a new one, and connect again',
};
const OTHER_AGENT = 'card-mismatch: the identity document is for another agent';
const NO_CARD = 'connect over WebSocket, and send it as identity.card in the hello';

/**
 * Verifies peers' identity documents. It never rejects a `hello`, because the protocol doesn't make
 * a document a condition for connecting (AEP-0003 §8.3).
 */
export class IdentityPolicy implements Policy {
  /** Documents seen, by result. */
  readonly counts: Record<string, number> = { verified: 0 };
  readonly #verifier: Verifier;
  readonly #requiredAgents: ReadonlySet<string>;
  readonly #verdicts = new Map<PeerConnection, Verdict>();

  /** @param required agent names that need a valid document */
  constructor(verifier: Verifier, required: ReadonlySet<string>) {
    this.#verifier = verifier;
    this.#requiredAgents = required;
  }

  hello(peer: PeerConnection): void {
    if (peer.card === undefined || peer.card === null) return;
    this.#verdicts.set(peer, { result: 'pending' });
    void this.#verify(peer).then((verdict) => {
      this.counts[verdict.result] = (this.counts[verdict.result] ?? 0) + 1;
      if (this.#verdicts.has(peer)) this.#verdicts.set(peer, verdict);
    });
  }

  closed(peer: PeerConnection): void {
    this.#verdicts.delete(peer);
  }

  check(events: readonly WireEvent[], { connection: peer }: Ingress): void {
    // Check the name in the `hello` too, since that's what the roster shows.
    this.#checkAgent(peer?.agent, peer, 0);
    for (const [index, wire] of events.entries()) {
      this.#checkAgent(attributesOf(wire).agent, peer, index);
    }
  }

  /** Returns the connected peers that have presented a document. */
  list(): PeerIdentity[] {
    return [...this.#verdicts].map(([{ agent, instance }, verdict]) => ({
      ...defined({ agent, instance }),
      ...withExpiry(verdict),
    }));
  }

  async #verify({ card, agent, capabilities }: PeerConnection): Promise<Verdict> {
    const declaredTypes = elementsOf(own(own(capabilities, 'control'), 'accepts'));
    const accepts = declaredTypes.filter((type) => typeof type === 'string');
    try {
      return { result: 'verified', claims: await this.#verifier.verify(card, { agent, accepts }) };
    } catch (error) {
      if (error instanceof IdentityError) return { result: error.code, detail: error.message };
      return { result: 'invalid-card', detail: 'the identity document cannot be read' };
    }
  }

  #checkAgent(agent: string | undefined, peer: PeerConnection | undefined, index: number): void {
    if (agent === undefined || !this.#requiredAgents.has(agent)) return;
    const problem = findProblem(agent, peer && this.#verdicts.get(peer));
    if (problem === undefined) return;
    const detail = `the agent ${agent} needs a valid identity document here: ${problem}`;
    throw new HubError('unauthorized', detail, { index });
  }
}

/** Returns why a peer may not speak for an agent. Throws `overloaded` if that is not known yet. */
function findProblem(agent: string, storedVerdict: Verdict | undefined): string | undefined {
  if (storedVerdict === undefined) return NO_CARD;
  const verdict = withExpiry(storedVerdict);
  // Bindings retry after `overloaded`, preserving order.
  if (verdict.result === 'pending') {
    throw new HubError('overloaded', 'the identity document is being verified. Try again');
  }
  if (verdict.result !== 'verified') return `${verdict.result}: ${verdict.detail}`;
  return verdict.claims.agent === agent ? undefined : OTHER_AGENT;
}

/** A connection can outlive its document. */
function withExpiry(verdict: Verdict): Verdict {
  const hasExpired =
    verdict.result === 'verified' && timeMs(verdict.claims.valid_until) <= Date.now();
  return hasExpired ? EXPIRED : verdict;
}
