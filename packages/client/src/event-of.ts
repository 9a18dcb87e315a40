import type { AepEvent } from '@aepkit/envelope';
import type { PayloadOf, PayloadType } from '@aepkit/taxonomy';

/**
 * An Event of a type such as `tool.failed`, or of any registered type that a pattern such as
 * `tool.*` matches. Checking `event.type` narrows it further. `data` is optional, because the
 * capture level `none` removes it.
 *
 * The client doesn't validate payloads. If you don't trust every emitter, read `data` with
 * `payloadOf` of `@aepkit/taxonomy`.
 */
export type EventOf<Type extends string> = Type extends PayloadType
  ? Attributes & { readonly type: Type; readonly data?: PayloadOf<Type> }
  : Type extends `${infer Prefix}.*`
    ? OrAnyEvent<EventOf<Extract<PayloadType, `${Exclude<Prefix, OpenPrefix>}.${string}`>>>
    : AepEvent & { readonly type: Type };

/** Unlike `Omit`, this keeps the named attributes beside the index signature for extensions. */
type Attributes = { [Name in keyof AepEvent as Exclude<Name, 'type' | 'data'>]: AepEvent[Name] };
/** These also match vendor types that have no schema. */
type OpenPrefix = 'x' | 'x.aepkit';
type OrAnyEvent<Event> = [Event] extends [never] ? AepEvent : Event;

/** `subscribe` options whose filter narrows the Event type. */
export interface TypeFilter<Type extends string> {
  readonly filter: { readonly type: Type | readonly Type[] };
}
