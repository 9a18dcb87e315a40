import { isWordyIdentifier } from '../identifiers.js';
import { isLiteral } from '../placeholders.js';
import type { Context, Rule } from '../rule.js';
import { isSecretInProse, isStrong } from '../values.js';
import { afterName, ARGUMENT, isArgument, MARKS } from './syntax.js';

const { raw } = String;

/** Four or more words joined by hyphens. */
const PHRASE = /^[a-z]{2,32}(?:-[a-z]{2,32}){3,11}$/;
const HEX_TOKEN = /^[0-9a-f]{32,64}$/;

/** Whose secret it is, as in "for bob:" or "of the staging database =". */
const OWNER = raw`(?:for|of)[ \t]+(?:the[ \t]+)?[^\s:=]{1,64}(?:[ \t]+[^\s:=]{1,64})?[ \t]*[:=]`;
const VERB = '(?:is|was|are|will be)(?: now)?(?: set to)?';
/** What leads from a name to its value in a sentence. */
const LINK = raw`(?:${VERB}|to|from|->|–|—|→)[ \t]*:?`;

/**
 * Whether the word after "token" is just an identifier. This doesn't apply to passwords, which can
 * be made of words.
 */
const isMention = (value: string, { match }: Context): boolean =>
  /^token/i.test(match) && /\d/.test(value) && isWordyIdentifier(value);

/** Secrets after a name in flags, statements and prose. {@link Rule} explains the notation. */
export const PHRASES: readonly Rule[] = [
  {
    finds: 'arguments of flags such as --password and --token',
    ...afterName(raw`(?<=(?:^|[\s"'\x60(,[|])--?[\w-]{0,80})${ARGUMENT}`),
    // `--secret-id` takes the name of a secret, not the secret itself.
    accepts: (value, context) => isArgument(value, context) && !/^secret-id/i.test(context.match),
    secret: ['x --password ⟦hunter2⟧ -v', 'x --token \\\n  ⟦a1⟧', '"--password", "⟦a b⟧", "-v"'],
    harmless: [
      'usage: x [--token TOKEN] [--api-key <key>]',
      'the --token flag',
      'use --password-stdin here',
      '--token is required',
      '"--password","--force"',
      'aws secretsmanager get-secret-value --secret-id prod/db',
    ],
  },
  {
    finds: 'passwords in SQL statements',
    before: /\b(?:password|identified(?: with \w{1,40})? by)[ \t(]+(?=')/gi,
    accepts: isLiteral,
    secret: [
      "ALTER USER x WITH PASSWORD '⟦a1⟧'",
      "IDENTIFIED BY '⟦a b⟧'",
      "SELECT PASSWORD('⟦a b⟧')",
    ],
    harmless: ['ALTER USER x WITH PASSWORD NULL'],
  },
  {
    finds: 'passwords in netrc files',
    before: /\blogin[ \t]+\S{1,128}\s+password[ \t]+/gi,
    accepts: isLiteral,
    secret: ['machine h login me password ⟦pw⟧'],
    harmless: ['login and password are required'],
  },
  {
    finds: 'passwords in Redis config',
    before: /\b(?:requirepass|masterauth)(?:[ \t]+|["'],\s*)/gi,
    accepts: isLiteral,
    secret: ['requirepass ⟦pw⟧', '"Cmd": [\n  "--requirepass",\n  "⟦pw⟧"\n]'],
    harmless: ['requirepass is not set'],
  },
  {
    finds: 'passwords and tokens in sentences',
    ...afterName(raw`${MARKS}[ \t]+(?:${OWNER}|${LINK})[ \t]+`),
    accepts: (value, context) =>
      (isSecretInProse(value) && !isMention(value, context)) || PHRASE.test(value),
    secret: [
      'the password is ⟦hunter22⟧',
      'password for bob: ⟦S3cretS3cret⟧',
      'the password is ⟦correct-horse-battery-staple⟧',
      'change the password from ⟦Old1!pass⟧',
      'I set `JWT_SECRET` to `⟦{a20}⟧`.',
      '**DB_PASSWORD** is now set to "⟦hunter22⟧"',
    ],
    harmless: ['the password is wrong', 'the token is base64 text', 'secret "db-creds" not found'],
  },
  {
    finds: 'new passwords in sentences',
    ...afterName(raw`${MARKS}[ \t]+from[ \t]+\S{1,128}[ \t]+to[ \t]+`),
    accepts: isSecretInProse,
    secret: ['change the password from ⟦Old1!pass⟧ to ⟦New2!pass⟧'],
    harmless: ['move the token from a to b'],
  },
  {
    finds: 'strong passwords after a user name',
    before:
      /\b(?:login|credentials?|creds|user|zugangsdaten)(?:\s+(?:is|are))?(?:\s*[:=]\s*|\s+)[\w.@-]{1,64}\s*[:/|]\s*/gi,
    accepts: isStrong,
    secret: ['login: admin / ⟦Winter2024!⟧', 'credentials are admin:⟦Winter2024!⟧'],
    harmless: ['users/JamesGould123', 'login: POST /v1/Login2', 'user: admin / role: owner'],
  },
  {
    finds: 'PINs in sentences',
    before: /\bpin(?: code| number)?(?: for \S{1,64})? is /gi,
    value: /\d{4,12}\b/y,
    secret: ['my PIN is ⟦4821⟧'],
    harmless: ['pin is 13'],
  },
  {
    finds: 'strong passwords and tokens directly after a credential name, also in tables',
    ...afterName(raw`(?:[ \t]*[|│┃║\t][ \t]*|[ \t]+)(?=\S)`),
    accepts: (value, context) =>
      (isStrong(value) && !isMention(value, context)) || HEX_TOKEN.test(value),
    secret: [
      'log in with password ⟦aV0mvaB224⟧',
      'with the token ⟦{x40}⟧',
      'invalid token "⟦{a20}⟧"',
      '│ DB_PASSWORD │ ⟦hunter2$x⟧ │',
    ],
    harmless: ['a password field', 'password rotation v2'],
  },
];
