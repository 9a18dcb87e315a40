// `before` matches the text before a secret, and `value` or `match` the secret. ../rule.ts
// describes all properties of a rule. `accepts` checks a found value. `isLiteral` rules out
// variables, flags and prose. `isStrong` means that it looks secret even without a name. `secret`
// and `harmless` are examples that the tests run. `⟦…⟧` marks the secret, and `{a20}` stands for 20
// characters of a token.
import { looksSecret } from '../names.js';
import type { Rule } from '../rule.js';
import { isLiteral, isStrong } from './named.js';

const CHAT_WEBHOOK =
  /hooks\.slack(?:-gov)?\.com\/(?:services|workflows|triggers)|discord(?:app)?\.com\/api\/webhooks|webhook\.office\.com\/webhookb2|chat\.googleapis\.com\/v1\/spaces/;

/** Secrets in addresses and connection strings. */
export const ADDRESSES: readonly Rule[] = [
  {
    finds: 'passwords in web addresses',
    before: /(?<=https?):\/\/[^\s/:@"'`<>]{0,256}:(?=[^\s"'`<>/?#@]{1,400}@)/g,
    value: /[^\s"'`<>/?#]+(?=@)/y,
    accepts: isLiteral,
    // The second example matches because the rules also run on the decoded text (../find-edits.ts).
    secret: ['https://me:⟦pw⟧@h/x', 'https%3A%2F%2Fme%3A⟦pw⟧%40h'],
    harmless: ['http://localhost:5173/@vite/client', 'https://u:${PASS}@h', 'https://h/@scope/pkg'],
  },
  {
    finds: 'passwords in addresses of databases',
    // Unlike in a web address, the password may contain `/`. Digits directly before a path are a
    // port.
    before: /(?<!https?):\/\/[^\s/:@"'`<>]{0,256}:(?!\d{1,5}[/?#])/g,
    value: /[^\s"'`<>?]{1,400}(?=@)/y,
    accepts: isLiteral,
    secret: ['postgres://app:⟦p@s/s⟧@db:5432/x', 'redis://:⟦pw⟧@h'],
    harmless: ['ssh://git@host:22/x', 'redis://h:6379/0'],
  },
  {
    finds: 'tokens before the host of an address',
    before: /:\/\/(?=[\w.~%-]{16,400}(?::x-oauth-basic|:)?@)/g,
    value: /[\w.~%-]+/y,
    accepts: (value) => /\d/.test(value),
    secret: ['https://⟦{a24}⟧@h/x'],
    harmless: ['https://continuous-integration@h/x'],
  },
  {
    finds: 'passwords in data sources of Go and Oracle',
    needs: /@(?:tcp6?|unix)\(|:thin:/,
    match:
      /(?<=[\w.-]{1,64}:)[^\s:"'`]{1,128}(?=@(?:tcp6?|unix)\()|(?<=:thin:[\w.-]{1,64}\/)[^\s@"']{1,128}(?=@)/g,
    secret: ['me:⟦pw⟧@tcp(db:3306)/x', 'jdbc:oracle:thin:scott/⟦pw⟧@//db'],
    harmless: ['@tcp(db:3306)/x'],
  },
  {
    finds: 'webhook addresses',
    before: new RegExp(
      String.raw`(?:${CHAT_WEBHOOK.source}|outlook\.office(?:365)?\.com/webhook|hooks\.zapier\.com/hooks/catch|maker\.ifttt\.com/trigger)/`,
      'g',
    ),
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
    accepts: (value) => isStrong(value) || (value.length >= 20 && /\d/.test(value)),
    secret: ['https://b/x?X-Amz-Signature=⟦{x64}⟧&y=1', "curl 'https://x/y?key=⟦S3cretPa55w0rd⟧'"],
    harmless: ['?key=name', '?code=404'],
  },
  {
    finds: 'keys in queries of curl and wget',
    command: /\b(?:curl|wget)\b/,
    before: /[?&]key=/g,
    value: /[^\s&"'`]+/y,
    accepts: (value) => looksSecret(value, 6),
    secret: ["curl 'https://x/y?key=⟦hunter2⟧&n=1'"],
    harmless: ["curl 'https://x/y?key=name'", 'https://x/y?key=user42'],
  },
  {
    finds: 'passwords in password files of PostgreSQL',
    // A line is `host:port:database:user:password`. Only the usual ports of PostgreSQL and
    // PgBouncer tell it from other lines with colons.
    needs: /:(?:54\d\d|6432|\*):/,
    before:
      /(?<![^\s"'`])(?:[\w.-]{1,128}|\*):(?:54\d\d|6432|\*):[\w.*-]{1,64}:[\w.*@-]{1,64}:(?=\S)/g,
    value: /\S+/y,
    secret: ['db.example.com:5432:app:bob:⟦pw⟧', '*:*:*:bob:⟦p:w⟧'],
    harmless: ['src/a.ts:12:3:error:x', 'localhost:5432'],
  },
];
