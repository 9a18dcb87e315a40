// Turns cancel, pause and resume into a signal and a promise (AEP-0004 §5). Only the program can
// stop its work. So a command first gives the phase `cancelling` or `pausing`, and the result is
// reported when the program gets there.
import type { AepEvent } from '@aepkit/envelope';
import { type EventInfo, RUN_ENDS } from '@aepkit/taxonomy/producer';
import { ownString, type Resolvers, withResolvers } from '@aepkit/utils';

import type { Session } from './emission.js';
import type { Questions } from './questions.js';

/** Whether a session is cancelled or paused. */
export class Steering {
  readonly #session: Pick<Session, 'emit'>;
  readonly #questions: Questions;
  #controller = new AbortController();
  /** The command that has aborted the signal. Without `run`, it is for the whole session. */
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
  obey(command: AepEvent): void {
    const { type, id } = command;
    if (type === 'control.cancel') {
      this.#obeyCancel(command);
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

  /** Returns the id of the cancel whose result an Event is (AEP-0004 §6). */
  findCause({ type, run }: EventInfo): string | undefined {
    const cancel = this.#cancel;
    if (cancel?.run !== undefined && cancel.run !== run) return undefined;
    return type === 'run.cancelled' || type === 'session.ended' ? cancel?.id : undefined;
  }

  /** Call it for each Event of the session. */
  observe({ type, run }: EventInfo): void {
    if (type === 'session.ended') this.endPause();
    // The session continues after a cancelled run.
    if (RUN_ENDS.has(type) && run !== undefined && run === this.#cancel?.run) {
      this.#cancel = undefined;
      this.#controller = new AbortController();
    }
  }

  #obeyCancel({ id, run, data }: AepEvent): void {
    const cancelledRun = ownString(data, 'scope') === 'run' ? run : undefined;
    // The cancel of a run must not replace that of the session.
    if (this.#cancel === undefined || cancelledRun === undefined) {
      this.#cancel = { id, run: cancelledRun };
    }
    this.#report('cancelling', id);
    this.#questions.dismiss(cancelledRun);
    this.endPause();
    // Last, because a listener may end the session.
    const reason = ownString(data, 'reason') ?? 'a person has cancelled this';
    this.#controller.abort(new DOMException(reason, 'AbortError'));
  }

  #report(phase: string, cause: string): void {
    this.#session.emit('progress.status', { cause, data: { phase } });
  }
}
