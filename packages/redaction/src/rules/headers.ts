import { isCode } from '../code.js';
import { namesCredential } from '../identifiers.js';
import { isPlaceholder, isShellVariable } from '../placeholders.js';
import type { Context, Rule } from '../rule.js';

/** The header's name, and the opening quote of a value that isn't empty. */
const AUTHORIZATION = /authorization["'”]?\s*(?::|=>?)\s*(?:["'`](?!["'`]))?/;
/** A common scheme, or any word before something that's long enough to be a credential. */
const SCHEME = /(?:basic|bearer|token|digest) +|[a-z][\w-]{1,30} +(?=\S{8,})/;
/** An operator that neither a quote nor a scheme follows. */
const BARE_OPERATOR = /[:=>]\s*$/;
const MEMBER_OR_CALL = /[.(]/;
const TOKEN_START = /^[\w+/=.-]{8}/;
const END_OF_WORD = /[a-zA-Z]$/;
/** The value in `realm="a b"`. */
const PARAMETER_STRING = /(?<=\w=)"[^"\n]{0,2000}"/;
/** A cookie's value in quotes, or a string of its JSON. */
const COOKIE_STRING = /(?<=[={[:,])"[^\s";,]{0,4000}"/;

/**
 * Returns a pattern for the rest of a header. That ends with its line or, if a quote precedes it,
 * at the next such quote outside an `innerString`.
 */
function restOfHeader(innerString: RegExp): RegExp {
  const quoted = ['"', "'", '`'].map((quote) => {
    const opening = `(?<=${quote}[^"'\`\\n]{0,400})`;
    // Each iteration takes stack space, so plain text is consumed in runs.
    return `${opening}(?:[^"${quote}\\n]+|${innerString.source}|[^${quote}\\n]){1,100000}`;
  });
  return new RegExp(`${quoted.join('|')}|[^\\n]+`, 'y');
}

/** Whether the value of an Authorization header is a credential. */
function isAuthorization(value: string, context: Context): boolean {
  if (isShellVariable(value)) return false;
  if (context.match.includes('Bearer ')) return true;
  if (isPlaceholder(value, context.after)) return false;
  const mayBeCode =
    BARE_OPERATOR.test(context.match) && (namesCredential(value) || MEMBER_OR_CALL.test(value));
  return !(mayBeCode && isCode(value, context));
}

/** Secrets in HTTP headers. {@link Rule} explains the notation. */
export const HEADERS: readonly Rule[] = [
  {
    finds: 'credentials in Authorization headers',
    before: new RegExp(String.raw`${AUTHORIZATION.source}(?:${SCHEME.source})?(?=\S)`, 'gi'),
    // The specification only requires `Bearer`, so `accepts` skips placeholders for the rest.
    isRequired: true,
    accepts: isAuthorization,
    secret: [
      'Authorization: Basic ⟦dXNlcjpw⟧',
      'authorization: ⟦x⟧',
      "'Authorization' => 'Basic ⟦dXNlcjpw⟧'",
    ],
    harmless: ['authorization is needed', "{ authorization: '' }"],
  },
  {
    finds: 'lists of credentials in Authorization headers',
    before:
      /authorization["']?\s*[:=]\s*["'`]?(?:digest|oauth|hawk|hmac|signature|sharedkey(?:lite)?|aws4|aws|vapid|mac)(?:-\w{1,9}){0,3} /gi,
    value: restOfHeader(PARAMETER_STRING),
    secret: [
      '-H \'Authorization: Digest ⟦username="a", nonce="b"⟧\' x',
      'Authorization: AWS4-HMAC-SHA256 ⟦Credential=x, Signature=y⟧',
    ],
    harmless: ['an authorization header with a digest'],
  },
  {
    finds: 'cookies in headers',
    before: /cookie2?["']?\s{0,4}:\s{0,4}["'`]?(?=[\w!#$%&*+.^|-]{1,128}=)/gi,
    value: restOfHeader(COOKIE_STRING),
    secret: [
      'Cookie: ⟦sid=a; theme=b⟧',
      'Set-Cookie: ⟦sid=a; Path=/; HttpOnly⟧',
      "-H 'Cookie: ⟦a=b⟧' -v",
    ],
    harmless: ['cookie: the small one', 'cookies: 3'],
  },
  {
    finds: 'tokens after `Bearer`, and longer ones after `bearer`',
    isRequired: true,
    before: /bearer[ +]+(?=\S)/gi,
    value: /[^\s"'`<>,;)}\]\\|]+(?<![.:!?])/y,
    // Lowercase `bearer` is also an ordinary word, so it must stand alone and be followed by at
    // least eight token characters.
    accepts: (value, { match, before }) =>
      !isShellVariable(value) &&
      (match.startsWith('Bearer') || (TOKEN_START.test(value) && !END_OF_WORD.test(before))),
    secret: ['Bearer ⟦x⟧', '-H "authorization: bearer ⟦abcdefgh1⟧"', 'Bearer%20⟦{a20}⟧'],
    harmless: [
      'Authorization: Bearer $TOKEN',
      'the bearer of news',
      'a bearer token',
      'forbearer abcdefghijk',
    ],
  },
];
