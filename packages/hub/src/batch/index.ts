// `@aepkit/hub/batch` gives any request-based binding the same limits and errors as `POST /events`
// (AEP-0003 §3.2).
export { type BodyShape, EVENT_LIMITS, type EventLimits, readEvents } from './read-events.js';
export { type EventLocation, toRejection } from './rejection.js';
