import { isCode } from '../code.js';
import { JSON_MASK } from '../masks.js';
import { VAGUE } from '../names.js';
import { PROSE } from '../placeholders.js';
import { readValue } from '../readers/value.js';
import type { Block, Context, Rule } from '../rule.js';
import { matchAt } from '../text.js';
import { isVagueSecret } from '../vague-names.js';
import { looksSecret, MIN_LENGTH } from '../values.js';
import { afterName, ARGUMENT, ASSIGNS, isArgument, MARKS, NAMED } from './syntax.js';

const { raw } = String;
const REQUIRED = '(?:passw(?:or)?d|secret|api[_-]?key|token)';
/**
 * The names whose values must always be redacted (AEP-0003 §9.4a), including quoted names followed
 * by a string. This doesn't cover the operand in `token === x` or `token := x`.
 */
const REQUIRED_NAMES = raw`${REQUIRED}(?=\s*[=:](?![=>~]+\s)|["']\s*[=:] ?["'])`;
/** Programs that often follow a variable in a command: `TOKEN=x npm test`. */
const PROGRAM =
  /^\S+ (?:npm|npx|pnpm|yarn|node|bun|deno|python3?|uv|pytest|go|cargo|make|docker|git|gh|gpg|ssh|curl|psql|mysql|aws|terraform|kubectl|bash|sh|sudo|aep)(?: |$)/;
/** Several words up to the end of the line, none of which looks like shell syntax. */
const WORDS =
  /[^\s"'`$=;&|<>#][^\s"'`=;&|<>]{0,256}(?: [^\s"'`$=;&|<>#./~\\-][^\s"`=;&|<>]{0,256}){1,30}$/my;
/** Signs that the words after `passphrase =` are code. */
const PASSPHRASE_CODE = /phrase|mnemonic|[(){}]|^(?:await|str)/i;

/** Reads backwards, because a pattern that ends in `$` is tried at every offset. */
const NAME_START = /(?<=(?<start>[\w.-]{0,64}))/y;

/** Returns the full name, since the match only covers its last word. */
function fullName({ match, before }: Context): string {
  const start = matchAt(NAME_START, before, before.length)?.groups?.start ?? '';
  return start + match.replace(/\W[^]*/, '');
}

const VARIABLE_ABOVE = /(?:^|\n)(?:export )?\w+=.*\r?\n[^\n]*$/;
const VARIABLE_BELOW = /^\r?\n(?:export )?\w+=/;

/** Whether a line `NAME=…` has another such line above or below it. */
const isInEnvironment = ({ before, after }: Context): boolean =>
  VARIABLE_BELOW.test(after) || VARIABLE_ABOVE.test(before);

const FIRST_WORD_OF_DOCS = /^(?:The|An?|If|Required|Optional|Input|Output|Immutable)$/;

/** Whether this is documentation, as in "`token`: the …" or "privateKey: Required. The …". */
function isExplanation(value: string, { match, after, isQuoted }: Context): boolean {
  if (match.endsWith('`: ') && PROSE.test(value)) return true;
  const isSentence = !isQuoted && match.endsWith(': ') && /^\.? [A-Za-z]/.test(after);
  return isSentence && FIRST_WORD_OF_DOCS.test(value);
}

const TEST_PASSED = /(?<!\w)PASS: +$/;
const TEST_NAME = /^(?:tests?[-_/][a-z]|Test[A-Z_][\w/]*$)/;

/** Whether a match is test runner output, such as Go's `--- PASS: TestCart`. */
function isTestResult(value: string, { lead }: Context): boolean {
  if (!TEST_PASSED.test(lead)) return false;
  return lead.includes('--- PASS') || TEST_NAME.test(value);
}

/**
 * Reads the value that the specification requires us to redact, leaving any parts after a space to
 * other rules.
 */
function readRequiredValue(text: string, offset: number): Block {
  const secrets = readValue(text, offset, { isGreedy: true }).filter(
    ({ start }, index) => index === 0 || !/\s/.test(text.slice(offset, start)),
  );
  // After `if password:`, the value can be the name of the next assignment, so the search
  // resumes early enough to see the longest of the names.
  return { secrets, end: (secrets.at(-1)?.end ?? offset) - 'password'.length };
}

/** Whether the value of a name such as `passwords` is a secret, or a list of them. */
function isPluralSecret(value: string, context: Context): boolean {
  // Anything longer than `[]` or `{}` has content.
  const isJsonWithContent = value.startsWith(JSON_MASK.repeat('[]'.length + 1));
  if (isJsonWithContent) return !/^tokens/i.test(context.match);
  return looksSecret(value, MIN_LENGTH.password) && !/^[[{]/.test(value) && !isCode(value, context);
}

/** Secrets assigned to a credential name. {@link Rule} explains the notation. */
export const ASSIGNMENTS: readonly Rule[] = [
  {
    finds: 'values of password, secret, api_key and token',
    // The specification makes no exceptions, even for code or a type such as `string`.
    isRequired: true,
    needs: NAMED,
    before: new RegExp(`${REQUIRED_NAMES}${MARKS}${ASSIGNS}`, 'yi'),
    read: readRequiredValue,
    secret: [
      'password=⟦hunter2⟧',
      'PASSWORD : ⟦a,b;c⟧',
      'secret:\n    ⟦it⟧',
      'password%3D⟦hunter2⟧',
      '?token=⟦abc⟧&user=bob',
      'Server=db;Password=⟦a1⟧;Encrypt=true',
      'const apiKey: ⟦string⟧ = "⟦a b⟧";',
      'token = "⟦abc⟧" + \'⟦def⟧\'',
      'password: |\n  ⟦one\n  two⟧\nnext: 1',
      '-d "{\\"token\\":\\"⟦a b⟧\\",\\"n\\":1}"',
      '<b>Password:</b> ⟦pw⟧',
      'const token = ⟦await⟧ read();',
      'grep: password=⟦pw⟧',
      'if not token:\n    ⟦password⟧ = ⟦None⟧',
    ],
    harmless: [
      'token parameter is required',
      'authorType: human',
      'max_tokens: 4096',
      'token?: string',
      "Unexpected token '<'",
      'a tokenizer: bpe',
    ],
  },
  {
    finds: 'the same values with all of their punctuation, if the line is one assignment',
    isRequired: true,
    needs: NAMED,
    before: new RegExp(raw`${REQUIRED}=(?<=^(?:export )?[\w.-]{1,128}=)`, 'yim'),
    // A value that's quoted as a whole is left to the previous rule, which keeps the quotes.
    value: /(?!(["'`]).*\1$)[^\s\0]+$/my,
    secret: ['DB_PASSWORD=⟦*a"b)?⟧', 'A=1\nexport TOKEN=⟦"a"#b⟧\r\nB=2'],
    harmless: ['TOKEN=""'],
  },
  {
    finds: 'values of other credential names, and after other operators, unless they are code',
    ...afterName(`${MARKS}${ASSIGNS}`),
    accepts: (value, context) => !isCode(value, context) && !isExplanation(value, context),
    secret: [
      '“password”: “⟦a b⟧”',
      '["password"]=>\n  string(2) "⟦pw⟧"',
      'secret_key = ⟦tiger.lily⟧',
      'SECRET_KEY=⟦my.pass(word⟧)',
      'passcode: ⟦swordfish⟧, user: bob',
      'AccountKey=⟦abc⟧;\nnext',
      'const secretKey = ⟦Buffer.from("abc"⟧);',
      'const secretKey = process.env.KEY ?? "⟦abc⟧";',
      'if (password === "⟦a b⟧") return;',
      'if (apiKey !== "⟦a b⟧") return;',
      'docker run -e SECRET_KEY=⟦ab&made=Up99⟧ app',
      '[ $PASSWORD == ⟦swordfish⟧ ]',
      'SECRET_KEY=⟦${KEY:-abc⟧}',
    ],
    harmless: [
      'if (token === undefined) return;',
      'if (token !== expected) return;',
      'data.password === data.confirm,',
      'typeof token === "string"',
      'const tokenText = await readFile(path);',
      'this.secretKey = message.secretKey',
      'function sign(signingKey: Buffer): string {',
      '{ privateKey: pair.privateKey }',
      'secret_key = os.environ["SECRET_KEY"]',
      'access_key = load_key(path)',
      'SECRET_KEY=$DJANGO_KEY',
      '- `missing-token`: the request has none',
    ],
  },
  {
    finds: 'values of plural credential names that look like a secret',
    ...afterName(`s${MARKS}${ASSIGNS}`),
    accepts: isPluralSecret,
    secret: ['passwords: ⟦hunter2⟧', 'passwords = ⟦["a", "b"]⟧'],
    harmless: [
      'secrets: inherit',
      'const tokens = tokenize(source);',
      'const inputTokens = result.usage?.inputTokens ?? 0;',
    ],
  },
  {
    finds: 'values with spaces in a list of environment variables',
    ...afterName(raw`(?<=(?:^|\n)(?:export )?\w{1,128})=`),
    value: WORDS,
    accepts: (value, context) => isInEnvironment(context) && !PROGRAM.test(value),
    secret: ['LANG=C\nDB_PASSWORD=⟦four words, and more⟧', 'API_TOKEN=⟦a b⟧\r\nLANG=C'],
    harmless: ['LANG=C\nSECRET_KEY=$KEY npm test'],
  },
  {
    finds: 'values with spaces in the environment of a process',
    ...afterName(raw`(?<=(?:^|\0|\^@)\w{1,128})=`),
    value: /(?:(?!\^@)[^\0\n]){1,1000}(?=\0|\^@)/y,
    secret: ['LANG=C\0DB_PASSWORD=⟦a b⟧\0TERM=xterm\0', 'API_TOKEN=⟦a b⟧^@LANG=C^@'],
    harmless: ['LANG=C\0TERM=a b\0'],
  },
  {
    finds: 'passphrases of several words',
    needs: NAMED,
    before: /(?:pass[-_ ]?phrase|mnemonic|(?:seed|recovery)[-_ ]?phrase)[ \t]*[=:][ \t]*/iy,
    value: WORDS,
    accepts: (value) => !PROGRAM.test(value) && !PASSPHRASE_CODE.test(value),
    secret: ['GPG_PASSPHRASE=⟦four words are enough⟧', 'passphrase: ⟦tiger lily⟧\nuser: bob'],
    harmless: ['const passphrase = await prompt'],
  },
  {
    finds: 'values of names such as pass, pin and key that look like a secret',
    before: new RegExp(`${VAGUE}${MARKS}${ASSIGNS}`, 'gi'),
    accepts: (value, context) =>
      isVagueSecret({ name: fullName(context), value, isAssigned: /[='"]/.test(context.match) }) &&
      !isCode(value, context) &&
      !isTestResult(value, context),
    secret: [
      'SECRETS_PIN=⟦483920⟧ openssl enc',
      'TOTP_SEED=⟦JBSWY3DPEHPK3PXP⟧',
      'ETH_PK=⟦0x{x64}⟧',
      'LDAP_BIND_PW=⟦pw⟧',
      'STRIPE_KEY=⟦{a24}⟧',
      'SESSION_KEY=⟦correcthorse⟧',
      '\tpsk="⟦pw pw⟧"',
      'REDISCLI_AUTH=⟦swordfish⟧ redis-cli',
      'HASH_SALT=⟦swordfish⟧',
    ],
    harmless: [
      'PWD=/srv/app',
      'tests pass: 12',
      'primary_key: id',
      'LED_PIN=13',
      'SEED=42',
      'compass=north',
      'pw = getpass.getpass()',
      '"key": "ArrowDown"',
      'key: 01ARZ3NDEKTSV4RRFFQ69G5FAV',
      'sessionKey: string',
      'CLIENT_KEY=certs/client.pem',
      'HTTP_AUTH=basic',
      'pwd = self.password',
    ],
  },
  {
    finds: 'arguments of flags such as --pass and --key that look like a secret',
    before: new RegExp(raw`${VAGUE}(?<=[\s"']--[\w-]{1,64})${ARGUMENT}`, 'g'),
    accepts: (value, context) =>
      isArgument(value, context) &&
      isVagueSecret({ name: fullName(context), value, isAssigned: true }),
    secret: ['kim 412 0.0 sync --db-pass ⟦swordfish⟧ -v', 'x --auth-key ⟦{a24}⟧'],
    harmless: ['x --pass 2', 'x --bypass cache', 'x --key server.pem', 'the --pass flag'],
  },
  {
    finds: 'seed phrases of 12 to 24 words, and app passwords in four groups of four letters',
    ...afterName(`${MARKS}${ASSIGNS}`),
    value: /[a-z]{3,12}(?: [a-z]{3,12}){11,23}(?! ?\w)|[a-z]{4}(?: [a-z]{4}){3}(?! ?\w)/y,
    secret: [
      'mnemonic: ⟦legal winner thank year wave sausage worth useful legal winner thank yellow⟧',
      'mail.password = ⟦abcd efgh ijkl mnop⟧',
    ],
    harmless: ['password rules: must have more than four'],
  },
];
