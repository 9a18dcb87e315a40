import { isCode } from '../code.js';
import { isWordyIdentifier, namesCredential } from '../identifiers.js';
import {
  CREDENTIAL,
  decodeBase64,
  hasBothCases,
  isVagueSecret,
  looksSecret,
  SUFFIX,
  VAGUE,
} from '../names.js';
import { isPlaceholder } from '../placeholders.js';
import { type Block, type Context, type Rule, writtenValue } from '../rule.js';

const { raw } = String;
const QUOTE = '["\'`“”’»]';
/** What can close a name: quotes, a bracket, or emphasis markup. */
const MARKS = raw`(?:${QUOTE}\]?|\*{1,2}|</\w{1,6}>){0,3}`;
/**
 * An assignment or comparison in any language, optionally followed by markup, PHP's `string(2)` or
 * a line continuation.
 */
const ASSIGNS = raw`\s*(?:[?|+]{0,2}={1,3}[>~]?|:{1,3}=?|：)\s*(?:\*{1,2}\s*|</\w{1,6}>\s*|string\(\d+\) |\\\r?\n\s*)?`;
/** The text between a flag and its argument, in shells and in lists of strings. */
const ARGUMENT = raw`(?:${QUOTE}?(?:,\s*|[ \t]+)(?:\\\r?\n\s*)?|=)`;
const NAMED = new RegExp(CREDENTIAL, 'gi');
/**
 * The names whose values must always be redacted (AEP-0003 §9.4a), including quoted names followed
 * by a string. This doesn't cover the operand in `token === x` or `token := x`.
 */
const FLOOR = raw`(?:passw(?:or)?d|secret|api[_-]?key|token)(?=\s*[=:](?![=>~]+\s)|["']\s*[=:] ?["'])`;
/** Programs that often follow a variable in a command: `TOKEN=x npm test`. */
const PROGRAM =
  /^\S+ (?:npm|npx|pnpm|yarn|node|bun|deno|python3?|uv|pytest|go|cargo|make|docker|git|gh|gpg|ssh|curl|psql|mysql|aws|terraform|kubectl|bash|sh|sudo|aep)(?: |$)/;
const WORDS = /[^\s"'`$=;&|<>#][^\s"'`=;&|<>]*(?: [^\s"'`$=;&|<>#./~\\-][^\s"`=;&|<>]*){1,30}$/my;

/**
 * Builds the patterns for a rule that finds values after a credential name. `start` and `end` match
 * the text around the name.
 */
export function afterName(
  start: string,
  end: string,
): { readonly needs: RegExp; readonly before: RegExp } {
  // A pattern that starts with the name can be sticky, so it's only tried where `NAMED` matched.
  return {
    needs: NAMED,
    before: new RegExp(`${start}(?:${CREDENTIAL})${SUFFIX}${end}`, start === '' ? 'yi' : 'gi'),
  };
}

const COMMON_WORD =
  'is|are|was|and|or|to|for|with|without|if|from|in|on|at|the|an?|must|has|have|can|should|will|may|not|when|as|by|of|that|which|instead|takes?|requires?|needs?|sets?|here';
const FLAG_WORD =
  'flags?|options?|arguments?|param(?:eter)?s?|values?|required|support|string|file|path|env|stdin|missing|field';
/** Words that follow a flag in prose, and the metavariables used in help text. */
const PROSE = new RegExp(
  raw`^(?:${COMMON_WORD}|${FLAG_WORD}|(?:[A-Z]+_)*(?:TOKEN|KEY|NAME|VALUE|PASSWORD|PASS|SECRET|STRING|TEXT|ID|PATH|FILE|URL))[\])>,.;]?$`,
);
/** The start of a variable, a placeholder such as `<key>` or `***`, or a flag. */
const NOT_A_VALUE = /^(?:\$[\w{(]|%\w+%$|<|\{\{|\*{3}|\.{3}|…|-)/;
const ALGORITHM =
  /^(?:base|sha|utf|oauth|http|md|pbkdf|argon|aes|rs|hs|es|ed|ipv|bcrypt|scrypt)-?\d|^\d{1,4}-(?:bit|byte|char|character|digit)s?$/i;
const PHRASE = /^[a-z]{2,32}(?:-[a-z]{2,32}){3,11}$/;

const isShellVariable = (value: string): boolean => /^\$(?:\w+|\{[^}]*\}?|\(.*)$/.test(value);
/** Whether an argument is a literal value rather than a variable, a flag or prose. */
export const isLiteral = (value: string): boolean => !NOT_A_VALUE.test(value) && !PROSE.test(value);
/** Whether a word in a sentence looks like a secret, and not like an algorithm or a commit. */
const isSecretInProse = (value: string): boolean =>
  looksSecret(value, 6) && !ALGORITHM.test(value) && !/^[0-9a-f]{7,12}$/.test(value);
/** Whether a value looks like a secret even without a name. */
export const isStrong = (value: string): boolean =>
  isSecretInProse(value) &&
  !/^--|[/\\().:]/.test(value) &&
  /\d/.test(value) &&
  (/[!@#$%^&*+=?~]/.test(value) || hasBothCases(value));

/** Returns the full name, since the match only covers its last word. */
function findName({ match, before }: Context): string {
  const start = /[\w.-]{0,64}$/.exec(before.slice(-64))?.[0] ?? '';
  return start + (/^\w+/.exec(match)?.[0] ?? '');
}

/** Whether a line `NAME=…` has another such line above or below it. */
const isInEnvironment = ({ before, after }: Context): boolean =>
  /^\r?\n(?:export )?\w+=/.test(after) || /(?:^|\n)(?:export )?\w+=.*\r?\n[^\n]*$/.test(before);

/** Whether this is documentation, as in "`token`: the …" or "privateKey: Required. The …". */
function isExplanation(value: string, { match, after, isQuoted }: Context): boolean {
  if (match.endsWith('`: ') && PROSE.test(value)) return true;
  const isSentence = !isQuoted && match.endsWith(': ') && /^\.? [A-Za-z]/.test(after);
  return isSentence && /^(?:The|An?|If|Required|Optional|Input|Output|Immutable)$/.test(value);
}

/** Whether a match is test runner output, such as Go's `--- PASS: TestCart`. */
function isTestResult(value: string, { lead }: Context): boolean {
  if (!/(?<!\w)PASS: +$/.test(lead)) return false;
  return lead.includes('--- PASS') || /^(?:tests?[-_/][a-z]|Test[A-Z_][\w/]*$)/.test(value);
}

/**
 * Whether the word after "token" is just an identifier. This doesn't apply to passwords, which can
 * be made of words.
 */
const isMention = (value: string, { match }: Context): boolean =>
  /^token/i.test(match) && /\d/.test(value) && isWordyIdentifier(value);

/** Whether the word after a flag is its argument, rather than prose or source code. */
function isArgument(value: string, { match, after, isQuoted }: Context): boolean {
  if (!isLiteral(value)) return false;
  if (isQuoted) return true;
  // The second column of a help text.
  if (/\w {3,}$/.test(match) && /^[A-Za-z][a-z]*$/.test(value)) return !/^ [a-z]/.test(after);
  // "`--token` cannot be …", and `add_argument('--token', metavar=…)`.
  if (match.endsWith('` ')) return !/^[a-z]+$/.test(value);
  return !(/["'],\s*$/.test(match) && /^[a-z_]+=[^=]/.test(value));
}

function isAuthorization(value: string, context: Context): boolean {
  if (isShellVariable(value)) return false;
  if (context.match.includes('Bearer ')) return true;
  if (isPlaceholder(value, context.after)) return false;
  // After a quote or a scheme, it can't be code.
  const mayBeCode =
    /[:=>]\s*$/.test(context.match) && (namesCredential(value) || /[.(]/.test(value));
  return !(mayBeCode && isCode(value, context));
}

/**
 * Reads the value that the specification requires us to redact, leaving any parts after a space to
 * other rules.
 */
function readRequiredValue(text: string, at: number): Block {
  const secrets = writtenValue(text, at).filter(
    ({ start }, index) => index === 0 || !/\s/.test(text.slice(at, start)),
  );
  // After `if password:`, the value can be the name of the next assignment.
  return { secrets, end: (secrets.at(-1)?.end ?? at) - 'password'.length };
}

/** Secrets assigned to a credential name. {@link Rule} explains the notation. */
export const NAMED_VALUES: readonly Rule[] = [
  {
    finds: 'values of password, secret, api_key and token',
    // The specification makes no exceptions, even for code or a type such as `string`.
    isRequired: true,
    needs: NAMED,
    before: new RegExp(`${FLOOR}${MARKS}${ASSIGNS}`, 'yi'),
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
    finds: 'values of other such names, and after other signs, unless they are code',
    ...afterName('', `${MARKS}${ASSIGNS}`),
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
      '[ $PASSWORD == ⟦swordfish⟧ ]',
      'SECRET_KEY=⟦${KEY:-abc⟧}',
    ],
    harmless: [
      'if (token === undefined) return;',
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
    finds: 'values of the same names in the plural that look like a secret',
    ...afterName('', `s${MARKS}${ASSIGNS}`),
    // U+E000 masks JSON, and anything longer than `[]` or `{}` has content.
    accepts: (value, context) =>
      value.startsWith('\uE000'.repeat(3))
        ? !/^tokens/i.test(context.match)
        : looksSecret(value, 6) && !/^[[{]/.test(value) && !isCode(value, context),
    secret: ['passwords: ⟦hunter2⟧', 'passwords = ⟦["a", "b"]⟧'],
    harmless: [
      'secrets: inherit',
      'const tokens = tokenize(source);',
      'const inputTokens = result.usage?.inputTokens ?? 0;',
    ],
  },
  {
    finds: 'values with spaces in a list of environment variables',
    ...afterName('', raw`(?<=(?:^|\n)(?:export )?\w{1,128})=`),
    value: WORDS,
    accepts: (value, context) => isInEnvironment(context) && !PROGRAM.test(value),
    secret: ['LANG=C\nDB_PASSWORD=⟦four words, and more⟧', 'API_TOKEN=⟦a b⟧\r\nLANG=C'],
    harmless: ['LANG=C\nSECRET_KEY=$KEY npm test'],
  },
  {
    finds: 'values with spaces in the environment of a process',
    ...afterName('', raw`(?<=(?:^|\0|\^@)\w{1,128})=`),
    value: /(?:(?!\^@)[^\0\n]){1,1000}(?=\0|\^@)/y,
    secret: ['LANG=C\0DB_PASSWORD=⟦a b⟧\0TERM=xterm\0', 'API_TOKEN=⟦a b⟧^@LANG=C^@'],
    harmless: ['LANG=C\0TERM=a b\0'],
  },
  {
    finds: 'passphrases of several words',
    needs: NAMED,
    before: /(?:pass[-_ ]?phrase|mnemonic|(?:seed|recovery)[-_ ]?phrase)[ \t]*[=:][ \t]*/iy,
    value: WORDS,
    accepts: (value) =>
      !PROGRAM.test(value) && !/phrase|mnemonic|[(){}]|^(?:await|str)/i.test(value),
    secret: ['GPG_PASSPHRASE=⟦four words are enough⟧', 'passphrase: ⟦tiger lily⟧\nuser: bob'],
    harmless: ['const passphrase = await prompt'],
  },
  {
    finds: 'values of names such as pass, pin and key that look like a secret',
    before: new RegExp(`${VAGUE}${MARKS}${ASSIGNS}`, 'gi'),
    accepts: (value, context) =>
      isVagueSecret(findName(context), value, { assigned: /[='"]/.test(context.match) }) &&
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
      isArgument(value, context) && isVagueSecret(findName(context), value, { assigned: true }),
    secret: ['kim 412 0.0 sync --db-pass ⟦swordfish⟧ -v', 'x --auth-key ⟦{a24}⟧'],
    harmless: ['x --pass 2', 'x --bypass cache', 'x --key server.pem', 'the --pass flag'],
  },
  {
    finds: 'phrases of words, and passwords in groups of four letters',
    ...afterName('', `${MARKS}${ASSIGNS}`),
    value: /[a-z]{3,12}(?: [a-z]{3,12}){11,23}(?! ?\w)|[a-z]{4}(?: [a-z]{4}){3}(?! ?\w)/y,
    secret: [
      'mnemonic: ⟦legal winner thank year wave sausage worth useful legal winner thank yellow⟧',
      'mail.password = ⟦abcd efgh ijkl mnop⟧',
    ],
    harmless: ['password rules: must have more than four'],
  },
  {
    finds: 'passwords beside a user name in a call',
    before: /auth\s*[=:]\s*(?:\w{1,40})?[([]\s*["'][^"'\n]{0,64}["']\s*,\s*(?=["'])/gi,
    secret: ['auth=("anna", "⟦hunter2⟧")', "auth: HTTPBasicAuth('anna', '⟦hunter2⟧')"],
    harmless: ['auth=(user, password)'],
  },
  {
    finds: 'values beside such a name, as in lists of variables',
    ...afterName(
      '',
      raw`${QUOTE}?,?\s{1,64}${QUOTE}?(?:value|val|default|content)${QUOTE}?\s*[:=]\s*`,
    ),
    // Python unpacks a pair with `token, value = …`.
    accepts: (value, context) => !/^\w+, \w+ = $/.test(context.match) && !isCode(value, context),
    secret: ['- name: DB_PASSWORD\n  value: "⟦x y⟧"', '<add key="passwd" value="⟦x⟧" />'],
    harmless: ['- name: PORT\n  value: "80"', 'token, value = split(line)'],
  },
  {
    finds: 'contents of XML elements with such a name',
    ...afterName(
      raw`(?:<[\w:.-]{0,64}|<(?:string|entry|property|setting|add)\s[^<>]{0,64}["']|<key>\w{0,64})`,
      raw`(?:["'\s][^<>]{0,200}|</key>\s*<string)?>`,
    ),
    value: /[^<]+(?=<\/)/y,
    secret: [
      '<password>⟦a b⟧</password>',
      '<string name="api_key">⟦a⟧</string>',
      '<key>ApiKey</key>\n<string>⟦a⟧</string>',
      '<wsse:Password Type="PasswordText">⟦a b⟧</wsse:Password>',
    ],
    harmless: ['--token <token>  the token', '<input type="password">'],
  },
  {
    finds: 'arguments after such a name in a call',
    ...afterName(raw`\(\s*${QUOTE}[\w.-]{0,64}`, raw`${QUOTE}\s*,\s*(?=["'${'`'}])`),
    accepts: (value) => looksSecret(value, 6),
    secret: ["define('DB_PASSWORD', '⟦Rzx2dPlEa⟧');"],
    harmless: ["t('password', 'Password')"],
  },
  {
    finds: 'fallbacks for variables with such a name',
    ...afterName('', raw`(?:${QUOTE}[)\]])?\s{0,40}(?:\|\||\?\?|\?:|\bor\b)\s{0,40}(?=["'${'`'}])`),
    // In prose, "or" comes between two quoted names.
    accepts: (value, { match }) => isLiteral(value) && !/^\w+ or $/.test(match),
    secret: [
      "const key = process.env.JWT_SECRET || '⟦dev secret⟧';",
      'sign(env["API_KEY"] ?? "⟦abc⟧")',
      'os.getenv("DB_PASSWORD") or "⟦swordfish⟧"',
    ],
    harmless: ["send(token ?? '')", 'use a token or "guest"', 'token || `${a}b`'],
  },
  {
    finds: 'passwords that a browser test types',
    ...afterName(
      '',
      raw`[^\n(]{0,40}?(?:["'/]i?(?:\s*\})?\)\s{0,40}\.(?:fill|type|send_?keys|setValue|pressSequentially)\(|(?<=\.(?:fill|type)\(["'][^\n]{1,120})["'],\s*)(?=["'${'`'}])`,
    ),
    accepts: isLiteral,
    secret: [
      "await page.getByLabel('Password').fill('⟦a b⟧');",
      "page.getByRole('textbox', { name: 'Password' }).fill('⟦swordfish⟧')",
      "page.fill('input[type=\"password\"]', '⟦swordfish⟧')",
      'driver.find_element(By.ID, "password").send_keys("⟦swordfish⟧")',
    ],
    harmless: ["page.getByLabel('Password').fill(password)", "page.fill('#user', 'kim')"],
  },
  {
    finds: 'passwords in the accessibility tree of a page',
    ...afterName(raw`textbox "[^"\n]{0,40}`, raw`[^"\n]{0,40}"(?: \[[\w=]{1,20}\]){0,4}: `),
    value: /[^\n]+/y,
    secret: ['- textbox "Your password" [active] [ref=e5]: ⟦a b⟧'],
    harmless: ['- textbox "Name" [ref=e4]: Kim'],
  },
  {
    finds: 'keys of `jwt.sign` and `jwt.verify`',
    before: /\bjwt\.(?:sign|verify)\([^\n'"`]{1,200},\s*(?=["'`])/gi,
    secret: ["jwt.sign({ id: 1 }, '⟦s3cr3t⟧')"],
    harmless: ['jwt.verify(token, key)'],
  },
  {
    finds: 'arguments of functions such as setPassword',
    ...afterName('(?:set|with|use|update|change)[A-Za-z]{0,24}', raw`\(\s*(?=["'${'`'}])`),
    secret: ['client.setPassword("⟦pw⟧")'],
    harmless: ['setPassword(event.target.value)', "useState('')"],
  },
  {
    finds: 'defaults of Terraform variables with such a name',
    ...afterName(raw`variable\s+"[\w-]{0,64}`, raw`"\s*\{[^{}]{0,500}?\bdefault\s*=\s*`),
    needs: /\bvariable\b/,
    secret: ['variable "db_password" {\n  default = "⟦a⟧"\n}'],
    harmless: ['variable "region" {\n  default = "eu"\n}'],
  },
  {
    finds: 'entries of Kubernetes secrets',
    needs: /kind: ?Secret\b/,
    before: /^[ \t]+["']?[\w.-]{1,128}["']?:[ \t]+["']?(?=[\w+/]{8})/gm,
    value: /[\w+/]+=*/y,
    accepts: (value) => decodeBase64(value) !== undefined,
    secret: ['kind: Secret\ndata:\n  user: ⟦YWRtaW4tdXNlcg==⟧'],
    harmless: ['kind: ConfigMap\ndata:\n  user: YWRtaW4tdXNlcg=='],
  },
  {
    finds: 'credentials in Authorization headers',
    before:
      /authorization["'”]?\s*(?::|=>?)\s*(?:["'`](?!["'`]))?(?:(?:basic|bearer|token|digest) +|[a-z][\w-]{1,30} +(?=\S{8,}))?(?=\S)/gi,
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
    value: /(?:\w{1,30}="[^"\n]{0,2000}"|[^"'`\n])+/y,
    secret: [
      '-H \'Authorization: Digest ⟦username="a", nonce="b"⟧\' x',
      'Authorization: AWS4-HMAC-SHA256 ⟦Credential=x, Signature=y⟧',
    ],
    harmless: ['an authorization header with a digest'],
  },
  {
    finds: 'cookies in headers',
    before: /cookie2?["']?\s{0,4}:\s{0,4}["'`]?(?=[\w!#$%&*+.^|-]{1,128}=)/gi,
    value: /[^"'`\n]+/y,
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
      (match.startsWith('Bearer') || (/^[\w+/=.-]{8}/.test(value) && !/[a-zA-Z]$/.test(before))),
    secret: ['Bearer ⟦x⟧', '-H "authorization: bearer ⟦abcdefgh1⟧"', 'Bearer%20⟦{a20}⟧'],
    harmless: [
      'Authorization: Bearer $TOKEN',
      'the bearer of news',
      'a bearer token',
      'forbearer abcdefghijk',
    ],
  },
  {
    finds: 'arguments of flags such as --password and --token',
    ...afterName('', raw`(?<=(?:^|[\s"'${'`'}(,[|])--?[\w-]{0,80})${ARGUMENT}`),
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
    finds: 'passwords without a separator in SQL, netrc files and settings of Redis',
    before:
      /\b(?:(?:password|identified(?: with \w{1,40})? by)[ \t(]+(?=')|login[ \t]+\S{1,128}\s+password[ \t]+|(?:requirepass|masterauth)(?:[ \t]+|["'],\s*))/gi,
    accepts: isLiteral,
    secret: [
      "ALTER USER x WITH PASSWORD '⟦a1⟧'",
      "IDENTIFIED BY '⟦a b⟧'",
      "SELECT PASSWORD('⟦a b⟧')",
      'machine h login me password ⟦pw⟧',
      'requirepass ⟦pw⟧',
      '"Cmd": [\n  "--requirepass",\n  "⟦pw⟧"\n]',
    ],
    harmless: ['login and password are required'],
  },
  {
    finds: 'passwords and tokens in sentences',
    ...afterName(
      '',
      raw`${MARKS}[ \t]+(?:(?:for|of)[ \t]+(?:the[ \t]+)?[^\s:=]{1,64}(?:[ \t]+[^\s:=]{1,64})?[ \t]*[:=]|(?:(?:is|was|are|will be)(?: now)?(?: set to)?|to|from|->|–|—|→)[ \t]*:?)[ \t]+`,
    ),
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
    ...afterName('', raw`${MARKS}[ \t]+from[ \t]+\S{1,128}[ \t]+to[ \t]+`),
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
    finds: 'strong passwords and tokens directly after such a name, also in tables',
    ...afterName('', raw`(?:[ \t]*[|│┃║\t][ \t]*|[ \t]+)(?=\S)`),
    accepts: (value, context) =>
      (isStrong(value) && !isMention(value, context)) || /^[0-9a-f]{32,64}$/.test(value),
    secret: [
      'log in with password ⟦aV0mvaB224⟧',
      'with the token ⟦{x40}⟧',
      'invalid token "⟦{a20}⟧"',
      '│ DB_PASSWORD │ ⟦hunter2$x⟧ │',
    ],
    harmless: ['a password field', 'password rotation v2'],
  },
];
