import type { JsonObject, JsonValue } from '@aepkit/envelope';
import type { Host } from '@aepkit/plugin';

/**
 * What plugins add to the discovery document (AEP-0003 §3.4). {@link Host} documents the methods.
 */
export class Advertised {
  readonly #endpoints = new Map<string, string>();
  readonly #experimental = new Map<string, () => JsonValue>();

  readonly advertise: Host['advertise'] = (name, reference) => {
    // The document is served at two paths, so a relative reference would have two meanings.
    const isPath = reference.startsWith('/') && !reference.startsWith('//');
    if (!isPath && !URL.canParse(reference)) {
      throw new TypeError(`the reference for ${name} must start with "/" or be a full URL`);
    }
    if (this.#endpoints.has(name)) throw new TypeError(`${name} is advertised already`);
    this.#endpoints.set(name, reference);
  };

  readonly endpoints: Host['endpoints'] = () => Object.fromEntries(this.#endpoints);

  readonly announce: Host['announce'] = (name, read) => {
    if (this.#experimental.has(name)) throw new TypeError(`${name} is announced already`);
    this.#experimental.set(name, read);
  };

  /** Returns `capabilities.experimental`. */
  readonly experimental = (): JsonObject => {
    const members = [...this.#experimental].map(([name, read]) => [name, read()] as const);
    return Object.fromEntries(members);
  };
}
