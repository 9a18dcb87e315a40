// Turns cancel, pause and resume into a signal and a promise (AEP-0004 §5). Stopping is
// cooperative, so a command first reports `cancelling` or `pausing`, and the outcome follows once
// the program complies.
import type { AepEvent } from '@aepkit/envelope';
import { type EventInfo, RUN_ENDS } from '@aepkit/taxonomy/producer';
import { ownString, type Resolvers, withResolvers } from '@aepkit/utils';

import type { Session } from './emission.js';
import type { Questions } from './questions.js';

export class Steering {
  readonly #session: Pick<Session, 'emit'>;
  readonly #questions: Questions;
  #controller = new AbortController();
  /** The command that aborted the signal. Without `run`, it applies to the whole session. */
  #cancel: { readonly id: string; readonly run: string | undefined } | undefined;
  #pause: { readonly id: string; readonly end: Resolvers<undefined> } | undefined;
  #hasReportedPause = false;

  constructor(session: Pick<Session, 'emit'>, questions: Questions) {
    this.#session = session;
    this.#questions = questions;
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Applies a cancel, pause or resume that was accepted. */
  apply(command: AepEvent): void {
    const { type, id } = command;
    if (type === 'control.cancel') {
      this.#applyCancel(command);
    } else if (this.signal.aborted) {
      // A pause must not keep the program from ending.
      this.#report('cancelling', id);
    } else if (type === 'control.pause') {
      this.#pause ??= { id, end: withResolvers() };
      this.#report(this.#hasReportedPause ? 'paused' : 'pausing', id);
    } else {
      this.#report('working', id);
      this.endPause();
    }
  }

  /** Waits while the session is paused. */
  async resumed(): Promise<void> {
    if (this.#pause === undefined) return;
    if (!this.#hasReportedPause) this.#report('paused', this.#pause.id);
    this.#hasReportedPause = true;
    await this.#pause.end.promise;
  }

  /** Lets the program continue. */
  endPause(): void {
    this.#pause?.end.resolve(undefined);
    this.#pause = undefined;
    this.#hasReportedPause = false;
  }

  /** Returns the id of the cancel command that led to an Event, if any (AEP-0004 §6). */
  findCause({ type, run }: EventInfo): string | undefined {
    const cancel = this.#cancel;
    if (cancel?.run !== undefined && cancel.run !== run) return undefined;
    return type === 'run.cancelled' || type === 'session.ended' ? cancel?.id : undefined;
  }

  /** Must be called with each of the session's Events. */
  observe({ type, run }: EventInfo): void {
    if (type === 'session.ended') this.endPause();
    // The session continues after a cancelled run.
    if (RUN_ENDS.has(type) && run !== undefined && run === this.#cancel?.run) {
      this.#cancel = undefined;
      this.#controller = new AbortController();
    }
  }

  #applyCancel({ id, run, data }: AepEvent): void {
    const cancelledRun = ownString(data, 'scope') === 'run' ? run : undefined;
    // A run-level cancel must not override a session-level one.
    if (this.#cancel === undefined || cancelledRun === undefined) {
      this.#cancel = { id, run: cancelledRun };
    }
    this.#report('cancelling', id);
    this.#questions.dismiss(cancelledRun);
    this.endPause();
    // Abort last, because a listener may end the session.
    const reason = ownString(data, 'reason') ?? 'a person has cancelled this';
    this.#controller.abort(new DOMException(reason, 'AbortError'));
  }

  #report(phase: string, cause: string): void {
    this.#session.emit('progress.status', { cause, data: { phase } });
  }
}
