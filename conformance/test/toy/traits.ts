/**
 * Mistakes that the author of a server could make, by the check that has to catch them. If the
 * checker misses a bug in a real server, add it here.
 */
export const BUGS = {
  discovery: ['states its version as a string', 'states no buffer size'],
  versions: ['ignores the version header', 'lists no versions with 426'],
  refusals: ['accepts any content type', 'accepts any severity', 'answers 500 to broken JSON'],
  validation: ['keeps the start of a rejected batch', 'does not validate on the WebSocket'],
  tolerance: [
    'rejects unusual session names',
    'drops Events after a gap in seq',
    'insists on ULIDs',
  ],
  authentication: [
    'accepts any token for POST',
    'accepts any token for SSE',
    'accepts any token on the WebSocket',
    'accepts any access_token',
    'compares only the start of a token',
  ],
  anonymous: [
    'needs no token for POST',
    'needs no token for SSE',
    'needs no token on the WebSocket',
  ],
  'fan-out': ['reverses batches', 'serves only the first subscriber'],
  'sse-fields': [
    'always writes epoch 0 in ids',
    'writes no event field',
    'gives agent-scoped Events an id',
    'writes data on several lines',
  ],
  'byte-identity': ['changes data', 'drops extension attributes', 'normalizes the time'],
  redelivery: ['removes duplicates live'],
  filters: [
    'matches absent attributes',
    'ignores the defaults of attributes',
    'ignores the upper bound of a severity',
    'matches patterns without the dot',
    'coerces values',
    'joins predicates with OR',
  ],
  'bad-filters': [
    'accepts illegal filter keys',
    'accepts filters on seq',
    'takes a broken filter for an empty one',
    'ignores a malformed from',
    'makes up its own error code',
  ],
  ceilings: [
    'ignores the ceiling',
    'labels raw text as redacted',
    'raises the label to the ceiling',
    'strips only the top level of data',
    'keeps data at the ceiling none',
    'lowers an Event for all consumers',
  ],
  resume: [
    'replays the position itself',
    'compares seq as text',
    'resumes only the first session',
    'always reports replay-exhausted',
  ],
  epochs: ['ignores the epoch', 'packs epoch and seq into one number'],
  'last-event-id': [
    'ignores Last-Event-ID',
    'prefers Last-Event-ID to from',
    'splits Last-Event-ID from the left',
  ],
  admission: ['buffers duplicates', 'deduplicates by id alone'],
  'replay-limits': ['replays without the ceiling', 'replays without the filter'],
  'replay-all': ['takes from=all for live', 'reports replay-exhausted for from=all'],
  exhaustion: ['evicts silently', 'reports the wrong earliest position'],
  hello: [
    'accepts any version in hello',
    'answers with all offered versions',
    'needs no hello',
    'states another buffer in hello',
  ],
  frames: ['accepts binary messages', 'complains about unknown frames', 'does not echo t'],
  subscriptions: [
    'closes after a bad subscribe',
    'has one subscription per connection',
    'ignores unsubscribe',
  ],
  roster: [
    'shows the roster to emitters',
    'merges claims',
    'rewrites the control block',
    'keeps claims after a disconnect',
  ],
  'control-auth': ['routes posted commands', 'routes commands without a token'],
  control: [
    'sends commands to all emitters',
    'picks one of two claimants',
    'swallows a retried command',
    'rewrites the source of commands',
  ],
  accepts: ['refuses a command and delivers it', 'refuses with the wrong code'],
  survival: ['crashes on the frame null'],
} as const;

/** Behavior that the specification allows, and that our own endpoints don't show. */
export const QUIRKS = [
  'sends headers with the first message',
  'ends SSE lines with CRLF',
  'delivers everything twice',
  'answers 202 before it stores',
  'answers a mixed batch with 207',
  'takes only small batches',
  'adds an extension attribute',
  'lowers every Event to none',
  'sends unknown frames and pings',
  'answers pings late',
  'refuses tokens after the upgrade',
  'rounds large numbers',
  'stays open after a binary message',
  'counts its buffer globally',
  'sits behind a path prefix',
  'leaves accepts to the emitter',
  'lets anyone read and send',
  'has no replay-all',
  'has no buffer',
  'has no SSE',
  'has no WebSocket',
  'has no well-known document',
] as const;

export type Quirk = (typeof QUIRKS)[number];
export type Trait = Quirk | (typeof BUGS)[keyof typeof BUGS][number];

/** Returns whether the endpoint has a trait. */
export type Has = (trait: Trait) => boolean;
