// Sent notifications are kept in plugin state, so that restarts and replicas neither repeat nor
// lose them, and their buttons keep working. They aren't stored as Events, because anyone who can
// send Events could then forge a button.
import { type Data, standardSchema } from '@aepkit/model/api/server';
import type { Host, Log, State, StateDefinition } from '@aepkit/plugin';
import * as Type from 'typebox';

const MAX_REQUESTS = 2000;
const MAX_BUTTONS = 1000;
const MAX_LEASES = 1000;
/** Long enough for all delivery attempts. */
const LEASE_MS = 120_000;
/** A hook call can start the first collector, so its request may predate the log by this much. */
const BEFORE_START_MS = 10_000;

const BUTTON = Type.Object({
  /** The name of the channel where the result is reported. */
  channel: Type.String(),
  decision: Type.Optional(
    Type.Object({ sessionId: Type.Number(), event: Type.String(), option: Type.String() }),
  ),
  /** The token's hash, so that reading the state isn't enough to press the button. */
  hash: Type.String(),
  /** In Unix milliseconds. */
  expiresAt: Type.Number(),
});
/** A button that has not been pressed. */
type SentButton = Readonly<Data<typeof BUTTON>>;

/** What a button does. Without a `decision`, it only shows that buttons work. */
export type ButtonAction = Pick<SentButton, 'channel' | 'decision'>;

const SENT = Type.Object({
  since: Type.Number(),
  /** Trigger ids of the announced requests. Saved state already uses this name. */
  questions: Type.Array(Type.String()),
  buttons: Type.Array(BUTTON),
});
type SentState = Readonly<Data<typeof SENT>>;

const SENT_STATE: StateDefinition<SentState> = {
  name: 'notifications',
  schema: standardSchema(SENT),
  shared: true,
  ifLost: 'The buttons of earlier notifications no longer work, so answer those on the page.',
};

const LEASE = Type.Object({ id: Type.String(), until: Type.Union([Type.Number(), Type.Null()]) });
/** The right to send one notification. `until` is null once it has been sent. */
type Lease = Readonly<Data<typeof LEASE>>;

const LEASES: StateDefinition<readonly Lease[]> = {
  name: 'notification-leases',
  schema: standardSchema(Type.Array(LEASE)),
  shared: true,
  ephemeral: true,
  ifLost: 'A notification may arrive twice.',
};

/** The notifications and buttons that were sent. */
export class SentLog {
  /** When the log began, in Unix milliseconds. It knows nothing about earlier requests. */
  readonly since: number;
  readonly #state: State<SentState>;
  readonly #leases: State<readonly Lease[]>;
  readonly #log: Log;

  private constructor(state: State<SentState>, leases: State<readonly Lease[]>, log: Log) {
    this.#state = state;
    this.#leases = leases;
    this.#log = log;
    // The clock may have been ahead.
    this.since = Math.min(Date.now() - BEFORE_START_MS, state.value?.since ?? Infinity);
  }

  /** Continues the saved log, or starts one now. */
  static async load({ state, log }: Pick<Host, 'state' | 'log'>): Promise<SentLog> {
    return new SentLog(await state.open(SENT_STATE), await state.open(LEASES), log);
  }

  onSync(listener: () => void): void {
    this.#state.onSync(listener);
  }

  /** Takes the lease for a notification, unless a replica has sent it or is busy with it. */
  async acquire(id: string): Promise<'acquired' | 'busy' | 'sent'> {
    const now = Date.now();
    const isHeld = (lease: Lease): boolean => lease.id === id && (lease.until ?? Infinity) > now;
    const previousLeases = await this.#leases.update((leases = []) =>
      leases.some(isHeld) ? leases : withLease(leases, { id, until: now + LEASE_MS }),
    );
    const activeLease = previousLeases?.find(isHeld);
    if (activeLease === undefined) return 'acquired';
    return activeLease.until === null ? 'sent' : 'busy';
  }

  async release(id: string, isSent: boolean): Promise<void> {
    await this.#leases.update((leases = []) => withLease(leases, { id, until: isSent ? null : 0 }));
  }

  /** Returns whether the request with this trigger id has been announced. */
  hasRequest(id: string): boolean {
    return this.#state.value?.questions.includes(id) === true;
  }

  addRequest(id: string): Promise<void> {
    return this.save(({ questions }) => ({
      questions: [...new Set(questions).add(id)].slice(-MAX_REQUESTS),
    }));
  }

  hasButtons(): boolean {
    return this.#state.value?.buttons.some(isUnexpired) === true;
  }

  addButton(button: SentButton): Promise<void> {
    return this.save(({ buttons }) => ({
      buttons: [...buttons.filter(isUnexpired), button].slice(-MAX_BUTTONS),
    }));
  }

  /** Removes and returns a button. Only one replica gets it. */
  async takeButton(hash: string): Promise<SentButton | undefined> {
    const matches = (button: SentButton): boolean => button.hash === hash && isUnexpired(button);
    await this.#state.sync();
    const isListed = (): boolean => this.#state.value?.buttons.some(matches) === true;
    if (!isListed()) return undefined;
    let match: SentButton | undefined;
    await this.save(({ buttons }) => {
      match = buttons.find(matches);
      return { buttons: buttons.filter((button) => button !== match) };
    });
    // A failed file write still updates the state in memory, but a failed database write doesn't.
    return isListed() ? undefined : match;
  }

  async clearButtons(): Promise<void> {
    if (this.hasButtons()) await this.save(() => ({ buttons: [] }));
  }

  /** Saves the log, applying `change` if given. Failures are only logged. */
  async save(change?: (saved: SentState) => Partial<SentState>): Promise<void> {
    const { since } = this;
    try {
      await this.#state.update((saved = { since, questions: [], buttons: [] }) => ({
        ...saved,
        ...change?.(saved),
        since,
      }));
    } catch (err) {
      this.#log.warn(
        { err },
        'cannot save which notifications were sent: a restart may repeat them',
      );
    }
  }
}

function isUnexpired({ expiresAt }: SentButton): boolean {
  return expiresAt > Date.now();
}

function withLease(leases: readonly Lease[], lease: Lease): readonly Lease[] {
  return [...leases.filter(({ id }) => id !== lease.id), lease].slice(-MAX_LEASES);
}
