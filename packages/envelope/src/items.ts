// The items that all readers of Events share. A reader may add members, and kinds of its own.
import type { WireEvent } from './event.js';
import type { Position } from './position.js';

/** An Event from a reader. It's a {@link WireEvent}, so every writer takes it as it is. */
export interface EventItem extends WireEvent {
  readonly type: 'event';
}

/** A gap marker: some of the session's Events before this position are gone (AEP-0003 §5). */
export interface ExhaustedItem extends Position {
  readonly type: 'exhausted';
}

/** The endpoint removes all text from the Events, because the reader has no token. */
export interface WithheldItem {
  readonly type: 'withheld';
}

/** A line or message that couldn't be read, and was skipped. */
export interface InvalidItem<Code extends string = string> {
  readonly type: 'invalid';
  readonly code: Code;
  /** Says where the problem is, without quoting any values. */
  readonly detail: string;
}

/** What a stream carries from one endpoint to the next: Events and gap markers. */
export type StreamItem = EventItem | ExhaustedItem;

/** Leaves out whatever another reader has added, such as a line number. */
export function toEventItem({ event, json, received }: WireEvent): EventItem {
  return received === undefined
    ? { type: 'event', event, json }
    : { type: 'event', event, json, received };
}
