// `@aepkit/endpoint/plugins`: the features that the relay and the collector share.
export { identityPlugin } from './identity/index.js';
export { PROTOCOLS } from './protocols.js';
export { REDACTION, type Redaction, redactPlugin } from './redact/index.js';
export { subscriptionsPlugin } from './subscriptions/index.js';
export { type LinkState, upstreamPlugin, UPSTREAMS } from './upstream/index.js';
