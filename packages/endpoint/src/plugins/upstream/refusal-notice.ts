import type { Notices } from '@aepkit/plugin';
import { REFUSED_LINK_PREFIX } from '@aepkit/plugin/internal';

/** A notice expires after a week, while a refusal can last longer. */
const RENEW_MS = 86_400_000;

/** Tells the owner, on the page and in `aep status` and `aep doctor`, that a link is refused. */
export class RefusalNotice {
  readonly #notices: Notices;
  readonly #id: string;
  readonly #url: string;
  /** A retry must not bring back a notice that was just dismissed. */
  #shown: { readonly reason: string; readonly at: number } | undefined;

  /** @param index the upstream's place in the settings */
  constructor(notices: Notices, url: string, index: number) {
    this.#notices = notices;
    this.#id = `${REFUSED_LINK_PREFIX}${index}`;
    this.#url = url;
  }

  show(reason: string): void {
    if (this.#shown?.reason === reason && Date.now() - this.#shown.at < RENEW_MS) return;
    this.#shown = { reason, at: Date.now() };
    void this.#notices.add({
      id: this.#id,
      text: `Cannot read from the upstream ${this.#url}: ${reason}.`,
      remedy:
        'Check the settings upstream and upstream-token-file. A token needs the scope observe.',
    });
  }

  clear(): void {
    this.#shown = undefined;
    void this.#notices.remove(this.#id);
  }
}

/** Call this when no link is running, since the next start may have other upstreams. */
export async function clearRefusals(notices: Notices): Promise<void> {
  const refusals = notices.list().filter(({ id }) => id.startsWith(REFUSED_LINK_PREFIX));
  await Promise.all(refusals.map(({ id }) => notices.remove(id)));
}
