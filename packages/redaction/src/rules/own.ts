import { NOTIFY_URL, OTLP_HEADERS } from '../names.js';
import type { Rule } from '../rule.js';

/** Pages of ntfy's own site, and the placeholder in its documentation. */
const NTFY_PAGE = /^(?:docs|app|install|publish|subscribe|config|TOPIC)$/;
/** A line that so far holds only a name. */
const FIRST_WORD = /(?:^|\n)[ \t]*[\w.-]*$/;
/** A hash, or a word that has a digit and isn't a path or a file. */
const TOKEN_OR_HASH = /^sha256:|^(?=.*\d)[^./]+$/;

/**
 * aepkit's own secrets, apart from its prefixed tokens and keys, which are in ./tokens.ts.
 * {@link Rule} explains the notation.
 */
export const OWN_SECRETS: readonly Rule[] = [
  {
    finds: 'aepkit settings whose URL is a secret',
    before: new RegExp(
      String.raw`${NOTIFY_URL}["']?(?:[ \t]*[=:]|[ \t])[ \t]*["']?(?=https?:)`,
      'gi',
    ),
    value: /[^\s"'`]+/y,
    secret: ['notify-ntfy = "⟦https://push.example/a⟧"', 'AEP_NOTIFY_WEBHOOK=⟦http://h/x⟧ aep'],
    harmless: ['set notify-ntfy first'],
  },
  {
    finds: 'headers for an OpenTelemetry receiver',
    before: new RegExp(String.raw`${OTLP_HEADERS}["']?[ \t]*[=:][ \t]*["']?`, 'gi'),
    value: /(?<=["'])[^\n"'`]+|[^\s"'`]+/y,
    secret: ['otlp-headers = "⟦x-team=blue 1⟧"', 'OTEL_EXPORTER_OTLP_HEADERS=⟦x-team=blue⟧ node'],
    harmless: ['otlp-headers-file = "headers"'],
  },
  {
    finds: 'ntfy topics',
    before: /\bntfy(?:\.[\w-]{1,63}){1,6}(?::\d{1,5})?\//g,
    value: /[\w-]+/y,
    accepts: (value) => !NTFY_PAGE.test(value),
    secret: ['curl -d hi ntfy.sh/⟦kims-agents⟧', 'https://ntfy.home.example/⟦{a20}-answers⟧/json'],
    harmless: ['https://ntfy.sh/docs', 'https://ntfy.sh/TOPIC'],
  },
  {
    finds: 'entries in an aepkit token file',
    // A line is `name scopes token`, and restrictions can follow. The token may be given as its
    // hash, which is secret too, because hook commands authenticate with it.
    before: /\S[ \t]+(?:all|(?:(?:emit|observe|control|metrics),?){1,4})[ \t]+(?=\S{16})/g,
    needs: /\b(?:emit|observe|control|metrics|all)[ \t]+\S{16}/,
    value: /(?:sha256:)?[\w.~+/=-]{16,}(?=\s|$)/y,
    accepts: (value, { before }) => FIRST_WORD.test(before) && TOKEN_OR_HASH.test(value),
    secret: ['laptop emit,observe ⟦sha256:{x64}⟧ rate=5', '# tokens\nci all ⟦{a24}⟧'],
    harmless: ['we emit notifications-for-all', 'make all build/x86_64/program'],
  },
];
