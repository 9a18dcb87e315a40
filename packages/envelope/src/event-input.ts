// An interface isn't assignable to an index signature such as that of `JsonObject`, so these types
// check the caller's own type, member by member.
import type { JsonValue } from '@aepkit/utils';

import type { AepEvent, ExtensionValue, WireEvent } from './event.js';

/**
 * `T` is assignable to this if it has a JSON form. That rules out anything with methods, such as a
 * `Date`. What's `unknown` is left to the check at run time.
 */
export type AsJson<T> = unknown extends T
  ? unknown
  : T extends JsonValue
    ? T
    : T extends bigint | symbol | undefined | ((...args: never) => unknown)
      ? never
      : T extends readonly (infer Item)[]
        ? readonly AsJson<Item>[]
        : { readonly [Name in keyof T]: AsJson<T[Name]> | undefined };

/** In a variable, TypeScript widens `aep: '0.1'` to `string`, which is checked at run time. */
type Widened<T, Name> = Name extends keyof T & ('aep' | 'severity' | 'capture')
  ? string extends T[Name]
    ? string
    : never
  : never;

/** The core attributes, of which the optional ones can be `undefined`. */
type Attributes<T> = {
  [Name in keyof AepEvent as 'data' extends Name ? never : Name & string]:
    AepEvent[Name] | Widened<T, Name> | (undefined extends AepEvent[Name] ? undefined : never);
};

type AsEvent<T> = Attributes<T> & {
  readonly [Name in keyof T]: Name extends 'data'
    ? AsJson<Exclude<T[Name] & object, readonly unknown[]>> | undefined
    : string extends Name
      ? unknown
      : ExtensionValue | undefined;
};

/**
 * An Event that's built in code. Unlike in an {@link AepEvent}, it and its `data` can be typed with
 * interfaces, and anything optional can be `undefined`. Let TypeScript infer `T`.
 *
 * @example
 * ```ts
 * const toLine = <const T>(event: EventInput<T>) => `${wireEvent<T>(event).json}\n`;
 * ```
 */
export type EventInput<T = AepEvent> = T extends AsEvent<T> ? T : NoInfer<AsEvent<T>>;

/**
 * An Event, its JSON or a `WireEvent`, all of which are validated. A `WireEvent` is sent byte for
 * byte, and refused with a `TypeError` if its `event` and `json` disagree.
 */
export type OutgoingEvent = string | AepEvent | WireEvent;

/** One Event or a list of them. Let TypeScript infer `T`, so that they can have your own types. */
export type Sendable<T = never> =
  | OutgoingEvent
  | readonly OutgoingEvent[]
  | (T & NoInfer<T extends readonly (infer Item)[] ? readonly Checked<Item>[] : Checked<T>>);

type Checked<T> = T extends WireEvent | string ? T : EventInput<T>;
