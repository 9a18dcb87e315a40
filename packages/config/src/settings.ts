import { dataFolder, spoolFolder } from './folders.js';
import type { Settings, Values } from './setting.js';

// One row is one setting. Flags, the keys of the settings file, checks, `--help` and the reference come from here.

const endpoint = {
  host: { type: 'string', env: 'AEP_HOST', default: '127.0.0.1', help: 'Address to listen on. An address that other machines can reach needs a token and TLS.' },
  port: { type: 'integer', env: 'AEP_PORT', default: 8787, min: 0, max: 65_535, help: 'Port to listen on. 0 takes a free port.' },
  'token-file': { type: 'string', env: 'AEP_TOKEN_FILE', default: undefined, help: 'File with access tokens, as `aep token` writes it. Without this setting, a collector uses `tokens` in its data folder.' },
  token: { type: 'string', env: 'AEP_TOKEN', default: undefined, secret: true, flag: false, help: 'One access token that may emit, observe and control. It has no flag, because other users can see command lines.' },
  'local-read': {
    type: 'choice',
    env: 'AEP_LOCAL_READ',
    values: ['off', 'metadata', 'full'],
    default: 'metadata',
    help: 'How much other programs on this machine can read without a token: nothing (`off`), names and numbers (`metadata`), or also content (`full`).',
  },
  'tls-cert': { type: 'string', env: 'AEP_TLS_CERT', default: undefined, help: 'PEM file with the certificate chain, for HTTPS.' },
  'tls-key': { type: 'string', env: 'AEP_TLS_KEY', default: undefined, help: 'PEM file with the private key, for HTTPS.' },
  'tls-proxy': { type: 'boolean', env: 'AEP_TLS_PROXY', default: false, help: 'Says that a proxy in front handles TLS.' },
  'public-url': { type: 'list', env: 'AEP_PUBLIC_URL', default: [], help: 'URLs under which clients reach this program, for example through a proxy.' },
  'allowed-origin': { type: 'list', env: 'AEP_ALLOWED_ORIGIN', default: [], help: 'Origins of web pages that may send requests, such as `https://dash.example`.' },
  'query-tokens': { type: 'boolean', env: 'AEP_QUERY_TOKENS', default: true, help: 'Accepts `?access_token=` on `/stream` and `/socket`, for browsers that cannot send a header there.' },
  'private-discovery': { type: 'boolean', env: 'AEP_PRIVATE_DISCOVERY', default: false, help: 'Requires a token for the discovery document too.' },
  upstream: { type: 'list', env: 'AEP_UPSTREAM', default: [], help: 'URLs of collectors and relays to read from, such as `http://127.0.0.1:8787`.' },
  'upstream-token-file': { type: 'string', env: 'AEP_UPSTREAM_TOKEN_FILE', default: undefined, help: 'File with the token for the upstream. For several upstreams, it has one line `URL token` for each.' },
  'upstream-token': { type: 'string', env: 'AEP_UPSTREAM_TOKEN', default: undefined, secret: true, flag: false, help: 'Token for the only upstream. It has no flag, because other users can see command lines.' },
  'max-event-bytes': { type: 'integer', env: 'AEP_MAX_EVENT_BYTES', default: 1_048_576, min: 1024, max: 67_108_864, unit: 'bytes', help: 'Maximum size of one Event.' },
  'max-body-bytes': { type: 'integer', env: 'AEP_MAX_BODY_BYTES', default: 16_777_216, min: 1024, max: 268_435_456, unit: 'bytes', help: 'Maximum size of one request, after decompression.' },
  'max-batch': { type: 'integer', env: 'AEP_MAX_BATCH', default: 10_000, min: 1, max: 1_000_000, unit: 'Events', help: 'Maximum length of one request.' },
  'max-connections': { type: 'integer', env: 'AEP_MAX_CONNECTIONS', default: 1000, min: 1, max: 1_000_000, help: 'Maximum number of clients that read at the same time.' },
  'rate-limit': { type: 'integer', env: 'AEP_RATE_LIMIT', default: 0, min: 0, max: 1_000_000_000, help: 'Events or requests per second for each token that has no rate of its own. 0 means no limit.' },
  'max-memory-mb': {
    type: 'integer',
    env: 'AEP_MAX_MEMORY_MB',
    default: 0,
    min: 0,
    max: 1_000_000_000,
    unit: 'MB',
    help: 'Rejects new Events while the program uses more memory. 0 is 90 % of the limit of its container or machine.',
  },
  'queue-bytes': {
    type: 'integer',
    env: 'AEP_QUEUE_BYTES',
    default: 4_194_304,
    min: 65_536,
    max: 268_435_456,
    unit: 'bytes',
    help: 'Data that can wait for one slow client. Beyond it, the client loses `debug` and `info` Events first, then its connection.',
  },
  'heartbeat-ms': { type: 'integer', env: 'AEP_HEARTBEAT_MS', default: 15_000, min: 1000, max: 30_000, unit: 'ms', help: 'Longest silence on a stream. After it, a heartbeat is sent.' },
  'shutdown-ms': { type: 'integer', env: 'AEP_SHUTDOWN_MS', default: 5000, min: 0, max: 600_000, unit: 'ms', help: 'Longest wait for clients when the program stops.' },
  'log-level': { type: 'choice', env: 'AEP_LOG_LEVEL', values: ['silent', 'error', 'warn', 'info', 'debug'], default: 'info', help: 'Which messages are logged to standard error.' },
} as const;

const collector = {
  data: {
    type: 'string',
    env: 'AEP_DATA',
    get default(): string {
      return dataFolder();
    },
    defaultText: 'a folder per user',
    help: 'Folder for the history. If it is missing, it is created for its owner only.',
  },
  buffer: { type: 'integer', env: 'AEP_BUFFER', default: 1_000_000, min: 1, max: 1_000_000_000, unit: 'Events', help: 'How much of each session a client can catch up on after a break.' },
  'keep-days': {
    type: 'integer',
    env: 'AEP_KEEP_DAYS',
    default: 0,
    min: 0,
    max: 36_500,
    unit: 'days',
    help: 'Deletes a session when its last Event is older. 0 keeps all sessions. Pinned sessions stay.',
  },
  'keep-mb': {
    type: 'integer',
    env: 'AEP_KEEP_MB',
    default: 0,
    min: 0,
    max: 1_000_000_000,
    unit: 'MB',
    help: 'Deletes the oldest sessions when the history is larger. 0 keeps all sessions. Pinned sessions stay.',
  },
  'min-free-mb': { type: 'integer', env: 'AEP_MIN_FREE_MB', default: 200, min: 0, max: 1_000_000_000, unit: 'MB', help: 'Rejects new Events while the disk of the data folder has less free space.' },
  synchronous: { type: 'choice', env: 'AEP_SYNCHRONOUS', values: ['normal', 'full'], default: 'normal', help: 'Crash that stored Events survive: of the program (`normal`), or of the machine (`full`).' },
  spool: {
    type: 'string',
    env: 'AEP_SPOOL',
    get default(): string {
      return spoolFolder() ?? 'off';
    },
    defaultText: 'a folder per user',
    help: 'Folder where hooks leave their calls while no collector runs. `off`: calls are not collected from there.',
  },
  capture: {
    type: 'choice',
    env: 'AEP_CAPTURE',
    values: ['default', 'none', 'metadata', 'redacted', 'full'],
    default: 'default',
    help: 'How much of a hook call is stored. `redacted` is text without secrets. `default` is names and numbers, with readable permission prompts and folder names. `metadata` leaves those out, too.',
  },
  'capture-category': { type: 'list', env: 'AEP_CAPTURE_CATEGORY', default: [], help: 'Other capture levels for some categories of Events, such as `tool=redacted,attention=metadata`.' },
  'redact-env': { type: 'list', env: 'AEP_REDACT_ENV', default: [], help: 'Names of environment variables with secret values. `redacted` removes these values.' },
  'redact-file': { type: 'string', env: 'AEP_REDACT_FILE', default: undefined, help: 'File with secret values, one per line. `redacted` removes them. The file is read at the start.' },
  'redact-prefix': { type: 'list', env: 'AEP_REDACT_PREFIX', default: [], help: 'Prefixes of your own tokens, such as `acme_`. `redacted` removes tokens that start with one.' },
  'redact-home': { type: 'list', env: 'AEP_REDACT_HOME', default: [], help: 'Home folders in unusual places. `redacted` shortens them to `~`, as it does with `/home/…`, `/Users/…` and your own.' },
  'redact-pii': { type: 'boolean', env: 'AEP_REDACT_PII', default: true, help: 'Whether `redacted` removes e-mail addresses and phone numbers.' },
  store: { type: 'string', env: 'AEP_STORE', default: undefined, help: 'PostgreSQL database for the history, such as `postgres://aepkit@db.example/aepkit`. Several collectors of a team can share it.' },
  'store-password-file': { type: 'string', env: 'AEP_STORE_PASSWORD_FILE', default: undefined, help: 'File with the password of that database. Without it, the variable `PGPASSWORD` counts.' },
  uplink: { type: 'string', env: 'AEP_UPLINK', default: undefined, help: 'URL of the collector of your team, such as `https://aep.example`. This collector sends its whole history there.' },
  'uplink-token-file': { type: 'string', env: 'AEP_UPLINK_TOKEN_FILE', default: undefined, help: 'File with the token for the uplink. The token needs the scope `emit`.' },
  'uplink-token': { type: 'string', env: 'AEP_UPLINK_TOKEN', default: undefined, secret: true, flag: false, help: 'Token for the uplink, in place of a file. It has no flag, because other users can see command lines.' },
  'uplink-capture': {
    type: 'choice',
    env: 'AEP_UPLINK_CAPTURE',
    values: ['none', 'metadata', 'redacted', 'full'],
    default: 'metadata',
    help: 'The most that the uplink sends of each Event. `metadata` is names and numbers, `redacted` is text without secrets.',
  },
  'uplink-answers': { type: 'boolean', env: 'AEP_UPLINK_ANSWERS', default: false, help: 'Lets people at the collector of your team answer the questions of your agents, including permission prompts.' },
  autostart: {
    type: 'boolean',
    env: 'AEP_AUTOSTART',
    flag: false,
    default: false,
    help: 'Whether hooks of your agents start the collector in the background if none runs. They never do so in CI.',
  },
  hold: {
    type: 'list',
    env: 'AEP_HOLD',
    default: [],
    defaultText: '3600',
    help: 'Longest time that a question of an agent waits for your answer in aepkit, in seconds, or for one agent: `claude-code=55`. 0 turns it off.',
  },
} as const;

const notifications = {
  'notify-desktop': { type: 'boolean', env: 'AEP_NOTIFY_DESKTOP', default: false, help: 'Shows notifications on the desktop of this machine.' },
  'notify-ntfy': { type: 'string', env: 'AEP_NOTIFY_NTFY', default: undefined, secret: true, flag: false, help: 'URL of an ntfy topic that gets notifications, such as `https://ntfy.sh/TOPIC`.' },
  'notify-ntfy-token': { type: 'string', env: 'AEP_NOTIFY_NTFY_TOKEN', default: undefined, secret: true, flag: false, help: 'Access token for the ntfy server, if it needs one.' },
  'notify-webhook': { type: 'string', env: 'AEP_NOTIFY_WEBHOOK', default: undefined, secret: true, flag: false, help: 'URL that gets each notification as JSON.' },
  'notify-webhook-secret': { type: 'string', env: 'AEP_NOTIFY_WEBHOOK_SECRET', default: undefined, secret: true, flag: false, help: 'Secret that signs requests to the webhook.' },
  'notify-command': { type: 'list', env: 'AEP_NOTIFY_COMMAND', default: [], flag: false, help: 'Program and its arguments. It runs for each notification, and gets it as JSON on standard input.' },
  'notify-on': { type: 'list', env: 'AEP_NOTIFY_ON', default: ['asks-you', 'your-turn', 'failed'], flag: false, help: 'States of a session that cause a notification.' },
  'notify-delay-ms': { type: 'integer', env: 'AEP_NOTIFY_DELAY_MS', default: 10_000, min: 0, max: 3_600_000, unit: 'ms', flag: false, help: 'Wait before a notification. If you answer within it, none is sent.' },
  'notify-quiet': { type: 'string', env: 'AEP_NOTIFY_QUIET', default: undefined, flag: false, help: 'Hours without notifications, such as `22:00-07:00`, in the time zone of this machine.' },
  'notify-text': { type: 'boolean', env: 'AEP_NOTIFY_TEXT', default: false, flag: false, help: 'Whether a notification has the command, answer or error.' },
  'notify-buttons': {
    type: 'choice',
    env: 'AEP_NOTIFY_BUTTONS',
    values: ['off', 'ntfy', 'public-url'],
    default: 'off',
    flag: false,
    help: 'Adds the buttons Allow and Deny. They answer through a second topic of your ntfy server, or at the first `public-url`.',
  },
} as const;

const relay = {
  buffer: { type: 'integer', env: 'AEP_BUFFER', default: 10_000, min: 1, max: 1_000_000_000, unit: 'Events', help: 'How much of each session a client can catch up on after a break.' },
  'buffer-bytes': { type: 'integer', env: 'AEP_BUFFER_BYTES', default: 268_435_456, min: 1_048_576, max: 1_099_511_627_776, unit: 'bytes', help: 'Memory for all stored Events together.' },
  sessions: { type: 'integer', env: 'AEP_SESSIONS', default: 1000, min: 1, max: 10_000_000, help: 'Maximum number of stored sessions. A new one replaces the one that was silent for longest.' },
  'owner-token': { type: 'string', env: 'AEP_OWNER_TOKEN_FILE', default: undefined, help: 'File for a token that the relay creates at each start. It lets you, the owner, send commands to agents.' },
} as const;

/** Settings that every endpoint has. */
export const endpointSettings: typeof endpoint = endpoint;
/** Settings of the collector. */
export const collectorSettings: typeof collector & typeof endpoint & typeof notifications = { ...collector, ...endpoint, ...notifications };
/** Settings of the relay. */
export const relaySettings: typeof relay & typeof endpoint = { ...relay, ...endpoint };
/** Settings of all programs, by heading of the reference. */
export const settingGroups: Readonly<Record<string, Settings>> = { 'Collector and relay': endpoint, 'Collector only': collector, 'Notifications of the collector': notifications, 'Relay only': relay };

/** Values of {@link endpointSettings}. */
export type EndpointValues = Values<typeof endpointSettings>;
/** Values of {@link collectorSettings}. */
export type CollectorValues = Values<typeof collectorSettings>;
/** Values of {@link relaySettings}. */
export type RelayValues = Values<typeof relaySettings>;
