import { CodedError } from '@aepkit/utils';

/**
 * Code of a {@link SubscriptionError}. Problems of the endpoint are not thrown: the loop over the
 * subscription gets them as items.
 *
 * - `already-running`: a subscription can be read only once.
 * - `store-failed`: positions could not be loaded or saved. `cause` has the error of the store.
 *   Events after the saved positions arrive again in the next subscription.
 */
export type SubscriptionErrorCode = 'already-running' | 'store-failed';

/** Thrown by the loop over a subscription, with any transport. Never contains a token. */
export class SubscriptionError extends CodedError<SubscriptionErrorCode> {
  override readonly name = 'SubscriptionError';
}
