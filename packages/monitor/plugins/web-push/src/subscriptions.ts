import { standardSchema } from '@aepkit/api/server';
import type { State, StateDefinition, StateStore } from '@aepkit/plugin';
import * as Type from 'typebox';
import type { PushSubscription, VapidKeys } from 'web-push';

interface Saved {
  readonly vapid: VapidKeys;
  readonly subscriptions: Readonly<Record<string, PushSubscription>>;
}

const SUBSCRIPTION = Type.Object({
  endpoint: Type.String(),
  keys: Type.Object({ p256dh: Type.String(), auth: Type.String() }),
});

const SAVED: StateDefinition<Saved> = {
  name: 'web-push',
  schema: standardSchema(
    Type.Object({
      vapid: Type.Object({ publicKey: Type.String(), privateKey: Type.String() }),
      subscriptions: Type.Record(Type.String(), SUBSCRIPTION),
    }),
  ),
  ifLost: 'Open the page on your phone to get notifications again.',
};

/** The push subscriptions, and the key of the collector (RFC 8292). */
export class Subscriptions {
  /** By the id of the browser key. */
  readonly all: Map<string, PushSubscription>;
  readonly #state: State<Saved>;
  #vapid: VapidKeys | undefined;

  private constructor(state: State<Saved>) {
    this.#state = state;
    this.all = new Map(Object.entries(state.value?.subscriptions ?? {}));
    this.#vapid = state.value?.vapid;
  }

  static async load(store: StateStore): Promise<Subscriptions> {
    return new Subscriptions(await store.open(SAVED));
  }

  /** Returns the key of the collector. It is created at its first use. */
  async findVapid(): Promise<VapidKeys> {
    const { generateVAPIDKeys } = await import('web-push');
    this.#vapid ??= generateVAPIDKeys();
    return this.#vapid;
  }

  async save(): Promise<void> {
    const vapid = await this.findVapid();
    await this.#state.save({ vapid, subscriptions: Object.fromEntries(this.all) });
  }
}
