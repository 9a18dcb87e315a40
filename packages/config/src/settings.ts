// The settings that all plugins can read. Every other setting belongs to one plugin.
import { dataFolder } from './folders.js';
import { boolean, choice, folder, integer, list, string, type Values } from './setting.js';

/** Settings that every endpoint has. */
export const endpointSettings = {
  host: string({
    default: '127.0.0.1',
    help: 'Address to listen on. An address that other machines can reach needs a token and TLS.',
  }),
  port: integer({ default: 8787, max: 65_535, help: 'Port to listen on. 0 takes a free port.' }),
  'token-file': string({
    help: 'File with access tokens, as `aep access` writes it. Without this setting, a collector uses `tokens` in its data folder.',
  }),
  token: string({
    secret: true,
    flag: false,
    help: 'One access token that may emit, observe and control. It has no flag, because other users can see command lines. The settings file takes only its hash: `sha256:` and 64 hex digits.',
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
    live: true,
    editable: true,
    help: 'URLs under which clients reach this program, for example through a tunnel. With one, every caller needs a token or a key. If one has a path, the proxy must remove it.',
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
    default: 10_000,
    min: 1,
    max: 1_000_000,
    help: 'Maximum number of open streams and sockets, of emitters and readers alike. One token gets three quarters of what the others leave. The owner has the same number again.',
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
  plugins: list({
    help: 'Further plugins to load: names of packages, or paths. A plugin runs with all your rights.',
  }),
  'disable-plugins': list({
    help: 'Built-in plugins to turn off, such as `upstream`. Their settings must then be unset.',
  }),
};

/** Settings for where an endpoint stores Events on disk. */
export const dataSettings = {
  data: folder(dataFolder, {
    help: 'Folder for the history. If it is missing, it is created for its owner only.',
  }),
  store: string({
    help: 'PostgreSQL database for the history, such as `postgres://aepkit@db.example/aepkit`. Several collectors of a team can share it.',
  }),
  'min-free-mb': integer({
    default: 200,
    unit: 'MB',
    help: 'Rejects new Events while the disk of the data folder has less free space.',
  }),
};

/** Values of {@link endpointSettings}, and of {@link dataSettings} if the endpoint has them. */
export type EndpointValues = Values<typeof endpointSettings> & Partial<Values<typeof dataSettings>>;
