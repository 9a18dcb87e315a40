// Entry `@aepkit/hub/batch`: for bindings that get Events as the body of a request. With it, they
// all have the limits and errors of `POST /events` (AEP-0003 §3.2).
export { type BodyShape, EVENT_LIMITS, type EventBounds, readEvents } from './read-events.js';
export { type EventLocation, toRejection } from './rejection.js';
