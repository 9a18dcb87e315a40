// Decides which secrets to look for in what a hub is about to store.
import type { Principal } from '@aepkit/access';
import { emitsAs, toStranger } from '@aepkit/access/internal/principal';
import type { WireEvent } from '@aepkit/envelope';
import { attributesOf } from '@aepkit/envelope/internal';
import type { Ingress } from '@aepkit/hub';
import type { SecretFilter } from '@aepkit/hub/internal';

import type { Pipeline, Requester } from './pipeline.js';
import type { Treatment } from './redact-thread.js';

/** No sender can have this name. */
const COMMANDS: Requester = { name: '' };

export interface SecretFilterOptions {
  readonly pipeline: Pick<Pipeline, 'redact'>;
  readonly hasListedSecrets: () => boolean;
  /** Whether the built-in rules apply to an Event too. */
  readonly removesKnownSecrets: (type: string, from: Ingress) => boolean;
}

export function createSecretFilter(options: SecretFilterOptions): SecretFilter {
  const { pipeline, hasListedSecrets, removesKnownSecrets } = options;
  return {
    events(events, from) {
      const listed = hasListedSecrets() ? 'listed' : undefined;
      const treatmentOf = (wire: WireEvent): Treatment | undefined => {
        const attributes = attributesOf(wire);
        if (attributes.data === undefined) return undefined;
        return removesKnownSecrets(attributes.type, from) ? 'known' : listed;
      };
      if (events.every((wire) => treatmentOf(wire) === undefined)) return undefined;
      return pipeline.redact(events, treatmentOf, asSender(from.principal));
    },
    command(command) {
      if (!hasListedSecrets() || command.event.data === undefined) return undefined;
      return pipeline.redact([command], () => 'listed', COMMANDS).then(([copy]) => copy ?? command);
    },
  };
}

/** Session ownership isn't checked yet, so this keeps one sender from censoring another's text. */
export function asSender(caller: Principal): Requester {
  const name = emitsAs(caller);
  return { name, stranger: toStranger(name) };
}
