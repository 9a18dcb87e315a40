import type { JsonObject, JsonValue } from '@aepkit/envelope';
import type { Host } from '@aepkit/plugin';
import { relativeEndpoints } from '@aepkit/server/internal/wiring';
import { ignoreErrors } from '@aepkit/utils';

/**
 * What plugins add to the discovery document (AEP-0003 §3.4). {@link Host} documents the methods.
 */
export class DiscoveryRegistry {
  readonly #endpoints = new Map<string, string>();
  readonly #experimental = new Map<string, () => JsonValue>();
  readonly #publicUrls: () => readonly string[];

  constructor(publicUrls: () => readonly string[]) {
    this.#publicUrls = publicUrls;
  }

  readonly advertise: Host['advertise'] = (name, reference) => {
    // The document is served at two paths, so a relative reference would be ambiguous.
    const isPath = reference.startsWith('/') && !reference.startsWith('//');
    if (!isPath && !URL.canParse(reference)) {
      throw new TypeError(`the reference for ${name} must start with "/" or be a full URL`);
    }
    if (this.#endpoints.has(name)) throw new TypeError(`${name} is already advertised`);
    this.#endpoints.set(name, reference);
  };

  readonly endpoints: Host['endpoints'] = (requestPath) => {
    const endpoints = Object.fromEntries(this.#endpoints);
    const hasPathPrefix = this.#publicUrls().some((url) => new URL(url).pathname !== '/');
    return hasPathPrefix ? relativeEndpoints(endpoints, requestPath) : endpoints;
  };

  readonly announce: Host['announce'] = (name, read) => {
    if (this.#experimental.has(name)) throw new TypeError(`${name} is already announced`);
    this.#experimental.set(name, read);
  };

  /**
   * Builds `capabilities.experimental`, skipping members whose plugin throws, because no client
   * could connect if discovery and `hello` failed.
   */
  readonly experimental = (): JsonObject => {
    const members: [name: string, value: JsonValue][] = [];
    for (const [name, read] of this.#experimental) {
      const value = ignoreErrors(read);
      if (value !== undefined) members.push([name, value]);
    }
    return Object.fromEntries(members);
  };
}
