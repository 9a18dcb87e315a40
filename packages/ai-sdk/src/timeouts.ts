// The SDK's timeouts abort a signal that we never see, and `generateText` doesn't check it while it
// waits for an approval. So we keep the same time ourselves.
import { after, backgroundTimers } from '@aepkit/utils';
import {
  getStepTimeoutMs,
  getToolTimeoutMs,
  getTotalTimeoutMs,
  type TimeoutConfiguration,
  type ToolSet,
} from 'ai';

export class Timeouts {
  readonly #timeout: TimeoutConfiguration<ToolSet> | undefined;
  readonly #stepMs: number | undefined;
  readonly #onTimeout: (reason: DOMException) => void;
  readonly #cancelTotal: () => void;
  #cancelStep: (() => void) | undefined;
  #lastActivityAt = performance.now();
  /** The earliest time at which the SDK can have started the current step's clock. */
  #stepEarliestAt: number | undefined;

  constructor(
    timeout: TimeoutConfiguration<ToolSet> | undefined,
    onTimeout: (reason: DOMException) => void,
  ) {
    this.#timeout = timeout;
    this.#stepMs = getStepTimeoutMs(timeout);
    this.#onTimeout = onTimeout;
    this.#cancelTotal = this.#start('Total', getTotalTimeoutMs(timeout), performance.now());
  }

  /** Notes the end of something that the SDK finishes before it starts another step. */
  markActivity(): void {
    this.#lastActivityAt = performance.now();
  }

  startStep(): void {
    this.#stepEarliestAt = this.#lastActivityAt;
    this.#cancelStep = this.#start('Step', this.#stepMs, performance.now());
  }

  endStep(): void {
    this.#cancelStep?.();
    this.markActivity();
  }

  /**
   * A step's clock includes `prepareStep`, which runs before we hear of the step. An Allow must not
   * count after the SDK's deadline, so a question gets the earliest that it can be. Returns a
   * function to call once the question is closed.
   */
  startQuestion(): () => void {
    const since = this.#stepEarliestAt;
    return since === undefined ? () => undefined : this.#start('Step', this.#stepMs, since);
  }

  /** A tool's timeout leaves the turn running, but stops the observed calls inside that tool. */
  startTool(name: string): { readonly signal: AbortSignal; readonly cancel: () => void } {
    const controller = new AbortController();
    const ms = getToolTimeoutMs(this.#timeout, name);
    const cancel = this.#start('Tool', ms, performance.now(), (reason) => controller.abort(reason));
    return { signal: controller.signal, cancel };
  }

  stop(): void {
    this.#cancelTotal();
    this.#cancelStep?.();
  }

  #start(label: string, ms = Infinity, since: number, onTimeout = this.#onTimeout): () => void {
    return after(backgroundTimers, Math.max(0, since + ms - performance.now()), () =>
      onTimeout(new DOMException(`${label} timeout of ${ms}ms exceeded`, 'TimeoutError')),
    );
  }
}
