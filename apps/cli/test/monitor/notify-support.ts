import type { Message } from '@aepkit/monitor-plugins/notify';
import { type Receiver as AnyReceiver, startReceiver } from '@aepkit/testkit';

/** A webhook or an ntfy server. */
export type Receiver = AnyReceiver<Message & { readonly actions: Message['buttons'] }>;

export const receiver: () => Promise<Receiver> = startReceiver;
