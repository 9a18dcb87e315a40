import type { Rule } from '../rule.js';
import { anyOf } from '../text.js';
import { hasBothCases } from '../values.js';

const PEM_BEGIN = /-{4,5} ?BEGIN [A-Z0-9 ]{1,80}-{4,5}/;
/** Everything up to the next run of dashes, which must be the END marker. */
const PEM_TO_END = /[^-]*(?:-(?!-{3})[^-]*){0,2000}-{4,5} ?END [A-Z0-9 ]{1,80}-{4,5}/;
/**
 * The base64 lines of a truncated PEM block, each optionally prefixed with quotes, comment markers
 * or a line number.
 */
const PEM_LINES =
  /(?:[\s"'`,|>#*\\]{0,20}(?:\d{1,6}(?:→|\t|: ?))?[A-Za-z0-9+/=]{16,})*(?:\s{1,20}[A-Za-z0-9+/=]{1,15}(?=\s|$))?/;

const ENCODED_START = anyOf(
  /LS0tLS1CRUdJTi/, // -----BEGIN
  /eyJ0eXBlIjogInNlcnZpY2VfYWNjb3VudC/, // {"type": "service_account"
  /eyJ0eXBlIjoic2VydmljZV9hY2NvdW50/, // The same without a space
  /ewogICJ0eXBlIjogInNlcnZpY2VfYWNjb3VudC/, // The same, indented
);

const AZURE_CLIENT_SECRET = /[\w.~-]{3}\dQ~[\w.~-]{30,}/;
const INFIX_TOKEN = anyOf(
  /[A-Za-z0-9]{70,80}AZDO[A-Za-z0-9]{4}/, // Azure DevOps
  /[A-Za-z0-9]{14}\.atlasv1\.[\w-]{60,}/, // Terraform
  /\d{6,12}:AA[\w-]{30,}/, // Telegram
  /[MNO][\w-]{22,27}\.[\w-]{6}\.[\w-]{27,}/, // Discord
);

/** Secrets with a recognizable format. {@link Rule} explains the notation. */
export const FORMS: readonly Rule[] = [
  {
    finds: 'PEM blocks, even if truncated',
    match: new RegExp(PEM_BEGIN.source + anyOf(PEM_TO_END, PEM_LINES), 'g'),
    secret: [
      'a\n⟦-----BEGIN RSA PRIVATE KEY-----\n{a64}\n{a20}\n-----END RSA PRIVATE KEY-----⟧\nb',
      '⟦-----BEGIN PRIVATE KEY-----\n{a64}\n{a64}⟧\n[cut here]',
    ],
    harmless: ['BEGIN TRANSACTION; END', '----- BEGIN -----', 'the BEGIN and END marks'],
  },
  {
    finds: 'PEM blocks and service accounts in base64',
    match: new RegExp(String.raw`${ENCODED_START}[\w+/=-]{20,}(?:\r?\n[\w+/=-]{20,})*`, 'g'),
    secret: ['tls.key: ⟦LS0tLS1CRUdJTi{a60}⟧'],
    harmless: ['data:image/png;base64,{a60}'],
  },
  {
    finds: 'PuTTY private keys',
    before: /Private-Lines: \d{1,3}\s{1,2}/g,
    value: /[\w+/=]{16,}(?:\r?\n(?:[\w+/=]{16,}|[\w+/=]{1,15}(?=\r?\nPrivate-MAC)))*/y,
    secret: ['Private-Lines: 2\n⟦{a64}\n{a40}⟧'],
    harmless: ['Public-Lines: 2\n{a64}'],
  },
  {
    finds: 'AWS key ids',
    match: /AKIA[0-9A-Z]{16,}|(?<![A-Za-z0-9])A(?:SI|BI|CC)A[0-9A-Z]{16,}/g,
    secret: ['FOO_⟦AKIA{u16}⟧_BAR', 'x⟦AKIA{u16}⟧', '%22⟦ASIA{u16}⟧'],
    harmless: ['AKIA is a prefix', 'FANTASIA2024EDITIONFINALCUT'],
  },
  {
    finds: 'AWS secret keys, if the text also contains a key id',
    needs: /A[KS]IA[0-9A-Z]{16}/,
    match: /(?<![\w/+])[A-Za-z0-9/+]{40}(?![\w/+=])/g,
    accepts: hasBothCases,
    secret: ['⟦AKIA{u16}⟧,⟦{a40}⟧'],
    harmless: ['{a40}'],
  },
  {
    finds: 'JSON Web Tokens',
    // `eyJ` encodes `{"`. A word without dots matches too and is then rejected, so that a long one
    // is not searched again from each `eyJ`.
    match: /eyJ[\w-]*(?:\.[\w-]+\.[\w-]*(?:\.[\w-]+){0,2})?/g,
    accepts: (value) => value.includes('.'),
    secret: [
      '⟦eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.{a43}⟧',
      'x⟦eyJa.b.c⟧',
      '⟦eyJhbGciOiJub25lIn0.eyJzdWIiOiIxIn0.⟧',
    ],
    harmless: ['eyJhbGciOiJIUzI1NiJ9', 'com.example.service.v1'],
  },
  {
    finds: 'tokens with an infix: Azure, Terraform, and Telegram and Discord bots',
    needs: /\dQ~|AZDO|\.atlasv1\.|:AA|\.[\w-]{6}\.[\w-]{27}/,
    match: new RegExp(`${AZURE_CLIENT_SECRET.source}|(?<![A-Za-z0-9])${INFIX_TOKEN}`, 'g'),
    secret: [
      '⟦abc8Q~{a34}⟧',
      '⟦{a38}{a38}AZDO{a4}⟧',
      '⟦{a14}.atlasv1.{a67}⟧',
      '⟦1234567890:AA{a33}⟧',
      '⟦M{a23}.{a6}.{a30}⟧',
    ],
    harmless: ['8Q~', 'the AZDO pipeline', '10:20:AAA', 'com.example.service.v1'],
  },
  {
    finds: 'crypt password hashes',
    match:
      /\$(?:[1567yPH]|gy|apr1|2[abxy]|argon2(?:id?|d)|scrypt|pbkdf2(?:-sha\d{1,3})?)\$[\w./$=,+-]{20,}/g,
    secret: ['bob:⟦$apr1$q7Gw2ZtK$9vXb4LmR1sYc8PnH5dJf3A⟧'],
    harmless: ['sed s/$5/$6/', 'costs $5 or $6'],
  },
];
