import { isUrlPlaceholder } from '../placeholders.js';
import type { Rule } from '../rule.js';
import { anyOf } from '../text.js';
import { isStrong, looksSecret, MIN_LENGTH } from '../values.js';

/** The start of a URL whose remaining path is a credential. */
const WEBHOOK = anyOf(
  /hooks\.slack(?:-gov)?\.com\/(?:services|workflows|triggers)/,
  /discord(?:app)?\.com\/api\/webhooks/,
  /webhook\.office\.com\/webhookb2|outlook\.office(?:365)?\.com\/webhook/,
  /chat\.googleapis\.com\/v1\/spaces/,
  /hooks\.zapier\.com\/hooks\/catch|maker\.ifttt\.com\/trigger/,
  /hc-ping\.com|\.quiknode\.pro|\/api\/webhook/,
);
const HEX_KEY = /^[0-9a-f]{32,}$/;

/** Secrets in URLs and connection strings. {@link Rule} explains the notation. */
export const ADDRESSES: readonly Rule[] = [
  {
    finds: 'passwords in URLs',
    // Pasted credentials are often unescaped, so the user may contain `@` and the password
    // anything, up to the last `@` before the host. Digits or a variable followed by a path are a
    // port.
    before:
      /:\/\/(?!git@)[^\s/:"'`<>[\\]{0,256}:(?!(?:\d{1,5}|\$?\{\w{1,64}\}|\$[A-Z_]{1,64})[/?#<>])/g,
    value: /(?:[^\s"'`<]|<(?!\/)|\b["'`]\b){1,400}(?<!\/)(?=@(?!sha256:)[\w[${%/])/y,
    isCertain: true,
    accepts: (value) => !isUrlPlaceholder(value),
    // The second example matches because the rules also run on the decoded text (../views.ts).
    secret: [
      'https://me:⟦pw⟧@h/x',
      'https%3A%2F%2Fme%3A⟦pw⟧%40h',
      'postgres://app:⟦p@s/s?x⟧@db:5432/x',
      "postgres://app:⟦made>Up<9'9⟧@db/app",
      'redis://:⟦pw⟧@h',
      'https://me:⟦a#b/c?d⟧@h/@scope/pkg',
      'amqp://me:⟦$ecret⟧@h',
      'mysql://me:⟦-pw⟧@h',
      'smtp://me@corp:⟦pw⟧@h:587',
    ],
    harmless: [
      'http://localhost:5173/@vite/client',
      'http://localhost:${port}/react@18',
      'https://u:${PASS}@h',
      'https://u:$DB_PASS@h',
      'postgres://{user}:{password}@h',
      'https://h/@scope/pkg',
      '<a href=http://h:80>@kim</a>',
      'postgres://app:<password>@db',
      'ssh://git@host:22/x',
      'git+ssh://git@host:org/x@main',
      'docker://node:alpine@sha256:1a',
      'redis://h:6379/0',
    ],
  },
  {
    finds: 'keys in URL paths',
    needs: /:\/\//,
    // The last lookbehind checks that the path belongs to a URL.
    before:
      /(?<=\/)(?:v\d|api|(?:api[-_]?)?keys?|tokens?|secrets?|(?:web)?hooks?)\/(?<=:\/\/[^\s"'`<>]{1,200})/g,
    value: /[\w-]{20,}(?![\w-]|\.\w)/y,
    accepts: (value) => HEX_KEY.test(value) || isStrong(value),
    secret: [
      'https://mainnet.example/v3/⟦{x32}⟧',
      'wss://eth.example/v2/⟦{a32}⟧?x=1',
      'https://h/api/hooks/⟦{a24}⟧/send',
    ],
    harmless: [
      'https://h/v1/organization-memberships',
      'https://h/api/0f8fad5b-d9cb-469f-a165-70867728950e',
      'https://h/docs/hooks/use-sync-external-store',
      'src/v1/{a32}',
    ],
  },
  {
    finds: 'tokens before the host in a URL',
    before: /:\/\/(?=[\w.~%-]{16,400}(?::x-oauth-basic|:)?@)/g,
    value: /[\w.~%-]+/y,
    accepts: (value) => /\d/.test(value),
    secret: ['https://⟦{a24}⟧@h/x'],
    harmless: ['https://continuous-integration@h/x'],
  },
  {
    finds: 'passwords in Go DSNs',
    needs: /@(?:tcp6?|unix)\(/,
    match: /(?<=[\w.-]{1,64}:)[^\s:"'`]{1,128}(?=@(?:tcp6?|unix)\()/g,
    isCertain: true,
    secret: ['me:⟦pw⟧@tcp(db:3306)/x'],
    harmless: ['@tcp(db:3306)/x'],
  },
  {
    finds: 'passwords in Oracle JDBC URLs',
    needs: /:thin:/,
    match: /(?<=:thin:[\w.-]{1,64}\/)[^\s@"']{1,128}(?=@)/g,
    isCertain: true,
    secret: ['jdbc:oracle:thin:scott/⟦pw⟧@//db'],
    harmless: ['jdbc:oracle:thin:@//db'],
  },
  {
    finds: 'webhook URLs',
    before: new RegExp(`${WEBHOOK}/`, 'g'),
    value: /[\w/@.=&?%+-]{16,}/y,
    secret: [
      'https://hooks.slack.com/services/⟦T0000000/B0000000/{a24}⟧',
      'https://discord.com/api/webhooks/⟦123456789012345678/{a60}⟧',
    ],
    harmless: ['https://hooks.slack.com/services/', 'https://discord.com/channels/1'],
  },
  {
    finds: 'signatures and keys in queries',
    before:
      /[?&;](?:X-Amz-(?:Signature|Security-Token|Credential)|X-Goog-Signature|signature|sig|access_key|auth|key|code|subscription-key)=/gi,
    value: /[\w/.=%+~-]+/y,
    accepts: (value) =>
      isStrong(value) || (value.length >= MIN_LENGTH.commonName && /\d/.test(value)),
    secret: ['https://b/x?X-Amz-Signature=⟦{x64}⟧&y=1', "curl 'https://x/y?key=⟦S3cretPa55w0rd⟧'"],
    harmless: ['?key=name', '?code=404'],
  },
  {
    finds: 'keys in curl and wget query strings',
    command: /\b(?:curl|wget)\b/,
    before: /[?&]key=/g,
    value: /[^\s&"'`]+/y,
    accepts: (value) => looksSecret(value, MIN_LENGTH.password),
    secret: ["curl 'https://x/y?key=⟦hunter2⟧&n=1'"],
    harmless: ["curl 'https://x/y?key=name'", 'https://x/y?key=user42'],
  },
  {
    finds: 'passwords in .pgpass files',
    // The format is `host:port:database:user:password`. Only the standard PostgreSQL and PgBouncer
    // ports distinguish it from other colon-separated lines.
    needs: /:(?:54\d\d|6432|\*):/,
    before:
      /(?<![^\s"'`])(?:[\w.-]{1,128}|\*):(?:54\d\d|6432|\*):[\w.*-]{1,64}:[\w.*@-]{1,64}:(?=\S)/g,
    value: /\S+/y,
    secret: ['db.example.com:5432:app:bob:⟦pw⟧', '*:*:*:bob:⟦p:w⟧'],
    harmless: ['src/a.ts:12:3:error:x', 'localhost:5432'],
  },
];
