import type { Notices } from '@aepkit/plugin';

const NOTICE_ID = 'guardrail-blind-spots';
const MAX_SPOTS = 5;
const MAX_NAME_CHARS = 80;

/** Tells the owner, on the page and in `aep doctor`, what the cost limits can't count. */
export class BlindSpots {
  readonly #notices: Notices;
  /** Maps each gap to its remedy. It's announced once, so a dismissed notice stays dismissed. */
  readonly #spots = new Map<string, string>();

  constructor(notices: Notices) {
    this.#notices = notices;
  }

  addModel(model: string | null): void {
    if (model === null) {
      this.#add('tokens without a model name', '');
      return;
    }
    const name = model.slice(0, MAX_NAME_CHARS).replace(/[^\w./:@-]/g, '?');
    this.#add(
      `the model ${name}, which has no price`,
      'Add your prices to the settings file. For an example, run: aep usage --explain.',
    );
  }

  addAgentWithoutTokens(agent: string): void {
    this.#add(`a turn of ${agent} that has reported no tokens`, '');
  }

  addAgentWithoutNumbers(agent: string): void {
    this.#add(
      `${agent} at the capture level "none"`,
      'Choose the capture level "metadata" or a higher one.',
    );
  }

  /** Starts over, since new settings may have closed the gaps. */
  clear(): void {
    this.#spots.clear();
    void this.#notices.remove(NOTICE_ID);
  }

  #add(spot: string, remedy: string): void {
    if (this.#spots.has(spot) || this.#spots.size >= MAX_SPOTS) return;
    this.#spots.set(spot, remedy);
    const remedies = [...new Set(this.#spots.values())].join(' ').trim();
    void this.#notices.add({
      id: NOTICE_ID,
      text: `Your cost limit can't count ${[...this.#spots.keys()].join('; ')}.`,
      remedy: remedies === '' ? "Set a spending limit at the model's provider instead." : remedies,
    });
  }
}
