import { dataFolder, spoolFolder } from './folders.js';
import {
  boolean,
  choice,
  folder,
  integer,
  list,
  type Settings,
  string,
  type Values,
  withVariables,
} from './setting.js';

// One row is one setting. Flags, the keys of the settings file, checks, `--help` and the reference
// come from here.

/** Settings that every endpoint has. */
export const endpointSettings = withVariables({
  host: string({
    default: '127.0.0.1',
    help: 'Address to listen on. An address that other machines can reach needs a token and TLS.',
  }),
  port: integer({ default: 8787, max: 65_535, help: 'Port to listen on. 0 takes a free port.' }),
  'token-file': string({
    help: 'File with access tokens, as `aep token` writes it. Without this setting, a collector uses `tokens` in its data folder.',
  }),
  token: string({
    secret: true,
    flag: false,
    help: 'One access token that may emit, observe and control. It has no flag, because other users can see command lines.',
  }),
  'local-read': choice({
    values: ['off', 'metadata', 'full'],
    default: 'metadata',
    help: 'How much other programs on this machine can read without a token: nothing (`off`), names and numbers (`metadata`), or also content (`full`).',
  }),
  'tls-cert': string({ help: 'PEM file with the certificate chain, for HTTPS.' }),
  'tls-key': string({ help: 'PEM file with the private key, for HTTPS.' }),
  'tls-proxy': boolean({ default: false, help: 'Says that a proxy in front handles TLS.' }),
  'public-url': list({
    help: 'URLs under which clients reach this program, for example through a proxy.',
  }),
  'allowed-origin': list({
    help: 'Origins of web pages that may send requests, such as `https://dash.example`.',
  }),
  'query-tokens': boolean({
    default: true,
    help: 'Accepts `?access_token=` on `/stream` and `/socket`, for browsers that cannot send a header there.',
  }),
  'private-discovery': boolean({
    default: false,
    help: 'Requires a token for the discovery document too.',
  }),
  upstream: list({
    help: 'URLs of collectors and relays to read from, such as `http://127.0.0.1:8787`.',
  }),
  'upstream-token-file': string({
    help: 'File with the token for the upstream. For several upstreams, it has one line `URL token` for each.',
  }),
  'upstream-token': string({
    secret: true,
    flag: false,
    help: 'Token for the only upstream. It has no flag, because other users can see command lines.',
  }),
  'max-event-bytes': integer({
    default: 1_048_576,
    min: 1024,
    max: 67_108_864,
    unit: 'bytes',
    help: 'Maximum size of one Event.',
  }),
  'max-body-bytes': integer({
    default: 16_777_216,
    min: 1024,
    max: 268_435_456,
    unit: 'bytes',
    help: 'Maximum size of one request, after decompression.',
  }),
  'max-batch': integer({
    default: 10_000,
    min: 1,
    max: 1_000_000,
    unit: 'Events',
    help: 'Maximum length of one request.',
  }),
  'max-connections': integer({
    default: 1000,
    min: 1,
    max: 1_000_000,
    help: 'Maximum number of clients that read at the same time.',
  }),
  'rate-limit': integer({
    default: 0,
    help: 'Events or requests per second for each token that has no rate of its own. 0 means no limit.',
  }),
  'max-memory-mb': integer({
    default: 0,
    unit: 'MB',
    help: 'Rejects new Events while the program uses more memory. 0 is 90 % of the limit of its container or machine.',
  }),
  'queue-bytes': integer({
    default: 4_194_304,
    min: 65_536,
    max: 268_435_456,
    unit: 'bytes',
    help: 'Data that can wait for one slow client. Beyond it, the client loses `debug` and `info` Events first, then its connection.',
  }),
  'heartbeat-ms': integer({
    default: 15_000,
    min: 1000,
    max: 30_000,
    unit: 'ms',
    help: 'Longest silence on a stream. After it, a heartbeat is sent.',
  }),
  'shutdown-ms': integer({
    default: 5000,
    max: 600_000,
    unit: 'ms',
    help: 'Longest wait for clients when the program stops.',
  }),
  'log-level': choice({
    values: ['silent', 'error', 'warn', 'info', 'debug'],
    default: 'info',
    help: 'Which messages are logged to standard error.',
  }),
});

const collector = withVariables({
  data: folder(dataFolder, {
    help: 'Folder for the history. If it is missing, it is created for its owner only.',
  }),
  buffer: integer({
    default: 1_000_000,
    min: 1,
    unit: 'Events',
    help: 'How much of each session a client can catch up on after a break.',
  }),
  'keep-days': integer({
    default: 0,
    max: 36_500,
    unit: 'days',
    help: 'Deletes a session when its last Event is older. 0 keeps all sessions. Pinned sessions stay.',
  }),
  'keep-mb': integer({
    default: 0,
    unit: 'MB',
    help: 'Deletes the oldest sessions when the history is larger. 0 keeps all sessions. Pinned sessions stay.',
  }),
  'min-free-mb': integer({
    default: 200,
    unit: 'MB',
    help: 'Rejects new Events while the disk of the data folder has less free space.',
  }),
  synchronous: choice({
    values: ['normal', 'full'],
    default: 'normal',
    help: 'Crash that stored Events survive: of the program (`normal`), or of the machine (`full`).',
  }),
  spool: folder(() => spoolFolder() ?? 'off', {
    help: 'Folder where hooks leave their calls while no collector runs. `off`: calls are not collected from there.',
  }),
  capture: choice({
    values: ['default', 'none', 'metadata', 'redacted', 'full'],
    default: 'default',
    help: 'How much of a hook call is stored. `redacted` is text without secrets. `default` is names and numbers, with readable permission prompts and folder names. `metadata` leaves those out, too.',
  }),
  'capture-category': list({
    help: 'Other capture levels for some categories of Events, such as `tool=redacted,attention=metadata`.',
  }),
  'redact-env': list({
    help: 'Names of environment variables with secret values. `redacted` removes these values.',
  }),
  'redact-file': string({
    help: 'File with secret values, one per line. `redacted` removes them. The file is read at the start.',
  }),
  'redact-prefix': list({
    help: 'Prefixes of your own tokens, such as `acme_`. `redacted` removes tokens that start with one.',
  }),
  'redact-home': list({
    help: 'Home folders in unusual places. `redacted` shortens them to `~`, as it does with `/home/…`, `/Users/…` and your own.',
  }),
  'redact-pii': boolean({
    default: true,
    help: 'Whether `redacted` removes e-mail addresses and phone numbers.',
  }),
  store: string({
    help: 'PostgreSQL database for the history, such as `postgres://aepkit@db.example/aepkit`. Several collectors of a team can share it.',
  }),
  'store-password-file': string({
    help: 'File with the password of that database. Without it, the variable `PGPASSWORD` counts.',
  }),
  uplink: string({
    help: 'URL of the collector of your team, such as `https://aep.example`. This collector sends its whole history there.',
  }),
  'uplink-token-file': string({
    help: 'File with the token for the uplink. The token needs the scope `emit`.',
  }),
  'uplink-token': string({
    secret: true,
    flag: false,
    help: 'Token for the uplink, in place of a file. It has no flag, because other users can see command lines.',
  }),
  'uplink-capture': choice({
    values: ['none', 'metadata', 'redacted', 'full'],
    default: 'metadata',
    help: 'The most that the uplink sends of each Event. `metadata` is names and numbers, `redacted` is text without secrets.',
  }),
  'uplink-answers': boolean({
    default: false,
    help: 'Lets people at the collector of your team answer the questions of your agents, including permission prompts.',
  }),
  autostart: boolean({
    flag: false,
    default: false,
    help: 'Whether hooks of your agents start the collector in the background if none runs. They never do so in CI.',
  }),
  hold: list({
    defaultText: '3600',
    help: 'Longest time that a question of an agent waits for your answer in aepkit, in seconds, or for one agent: `claude-code=55`. 0 turns it off.',
  }),
});

const notifications = withVariables({
  'notify-desktop': boolean({
    default: false,
    help: 'Shows notifications on the desktop of this machine.',
  }),
  'notify-ntfy': string({
    secret: true,
    flag: false,
    help: 'URL of an ntfy topic that gets notifications, such as `https://ntfy.sh/TOPIC`.',
  }),
  'notify-ntfy-token': string({
    secret: true,
    flag: false,
    help: 'Access token for the ntfy server, if it needs one.',
  }),
  'notify-webhook': string({
    secret: true,
    flag: false,
    help: 'URL that gets each notification as JSON.',
  }),
  'notify-webhook-secret': string({
    secret: true,
    flag: false,
    help: 'Secret that signs requests to the webhook.',
  }),
  'notify-command': list({
    flag: false,
    help: 'Program and its arguments. It runs for each notification, and gets it as JSON on standard input.',
  }),
  'notify-on': list({
    default: ['asks-you', 'your-turn', 'failed'],
    flag: false,
    help: 'States of a session that cause a notification.',
  }),
  'notify-delay-ms': integer({
    default: 10_000,
    max: 3_600_000,
    unit: 'ms',
    flag: false,
    help: 'Wait before a notification. If you answer within it, none is sent.',
  }),
  'notify-quiet': string({
    flag: false,
    help: 'Hours without notifications, such as `22:00-07:00`, in the time zone of this machine.',
  }),
  'notify-text': boolean({
    default: false,
    flag: false,
    help: 'Whether a notification has the command, answer or error.',
  }),
  'notify-buttons': choice({
    values: ['off', 'ntfy', 'public-url'],
    default: 'off',
    flag: false,
    help: 'Adds the buttons Allow and Deny. They answer through a second topic of your ntfy server, or at the first `public-url`.',
  }),
});

const relay = withVariables({
  buffer: integer({
    default: 10_000,
    min: 1,
    unit: 'Events',
    help: 'How much of each session a client can catch up on after a break.',
  }),
  'buffer-bytes': integer({
    default: 268_435_456,
    min: 1_048_576,
    max: 1_099_511_627_776,
    unit: 'bytes',
    help: 'Memory for all stored Events together.',
  }),
  sessions: integer({
    default: 1000,
    min: 1,
    max: 10_000_000,
    help: 'Maximum number of stored sessions. A new one replaces the one that was silent for longest.',
  }),
  'owner-token': string({
    env: 'AEP_OWNER_TOKEN_FILE',
    help: 'File for a token that the relay creates at each start. It lets you, the owner, send commands to agents.',
  }),
});

/** Settings of the collector. */
export const collectorSettings = { ...collector, ...endpointSettings, ...notifications };
/** Settings of the relay. */
export const relaySettings = { ...relay, ...endpointSettings };
/** Settings of all programs, by heading of the reference. */
export const settingGroups: Readonly<Record<string, Settings>> = {
  'Collector and relay': endpointSettings,
  'Collector only': collector,
  'Notifications of the collector': notifications,
  'Relay only': relay,
};

/** Values of {@link endpointSettings}. */
export type EndpointValues = Values<typeof endpointSettings>;
/** Values of {@link collectorSettings}. */
export type CollectorValues = Values<typeof collectorSettings>;
/** Values of {@link relaySettings}. */
export type RelayValues = Values<typeof relaySettings>;
