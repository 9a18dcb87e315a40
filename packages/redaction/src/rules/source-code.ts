import { isCode } from '../code.js';
import { isLiteral } from '../placeholders.js';
import type { Rule } from '../rule.js';
import { decodeBase64, looksSecret, MIN_LENGTH } from '../values.js';
import { afterName, aroundName, AT_STRING, QUOTE } from './syntax.js';

const { raw } = String;
/** Python unpacks a pair with `token, value = …`. */
const UNPACKING = /^\w+, \w+ = $/;
/** In prose, "or" comes between two quoted names. */
const OR_IN_PROSE = /^\w+ or $/;
/** The end of a locator, and the call that types into it: `').fill(`. */
const TYPES_INTO_LOCATOR = raw`["'/]i?(?:\s*\})?\)\s{0,40}\.(?:fill|type|send_?keys|setValue|pressSequentially)\(`;
/** The end of the selector in `.fill('#password', `. */
const TYPES_INTO_SELECTOR = raw`(?<=\.(?:fill|type)\(["'][^\n]{1,120})["'],\s*`;

/** Secrets in function calls, markup and manifests. {@link Rule} explains the notation. */
export const SOURCE_CODE: readonly Rule[] = [
  {
    finds: 'passwords beside a user name in a call',
    before: /auth\s*[=:]\s*(?:\w{1,40})?[([]\s*["'][^"'\n]{0,64}["']\s*,\s*(?=["'])/gi,
    secret: ['auth=("anna", "⟦hunter2⟧")', "auth: HTTPBasicAuth('anna', '⟦hunter2⟧')"],
    harmless: ['auth=(user, password)'],
  },
  {
    finds: 'values beside a credential name, as in lists of variables',
    ...afterName(raw`${QUOTE}?,?\s{1,64}${QUOTE}?(?:value|val|default|content)${QUOTE}?\s*[:=]\s*`),
    accepts: (value, context) => !UNPACKING.test(context.match) && !isCode(value, context),
    secret: ['- name: DB_PASSWORD\n  value: "⟦x y⟧"', '<add key="passwd" value="⟦x⟧" />'],
    harmless: ['- name: PORT\n  value: "80"', 'token, value = split(line)'],
  },
  {
    finds: 'contents of XML elements with a credential name',
    ...aroundName({
      start: raw`(?:<[\w:.-]{0,64}|<(?:string|entry|property|setting|add)\s[^<>]{0,64}["']|<key>\w{0,64})`,
      end: raw`(?:["'\s][^<>]{0,200}|</key>\s*<string)?>`,
    }),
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
    finds: 'arguments after a credential name in a call',
    ...aroundName({
      start: raw`\(\s*${QUOTE}[\w.-]{0,64}`,
      end: raw`${QUOTE}\s*,\s*${AT_STRING}`,
    }),
    accepts: (value) => looksSecret(value, MIN_LENGTH.password),
    secret: ["define('DB_PASSWORD', '⟦Rzx2dPlEa⟧');"],
    harmless: ["t('password', 'Password')"],
  },
  {
    finds: 'fallbacks for variables with a credential name',
    ...afterName(raw`(?:${QUOTE}[)\]])?\s{0,40}(?:\|\||\?\?|\?:|\bor\b)\s{0,40}${AT_STRING}`),
    accepts: (value, { match }) => isLiteral(value) && !OR_IN_PROSE.test(match),
    secret: [
      "const key = process.env.JWT_SECRET || '⟦dev secret⟧';",
      'sign(env["API_KEY"] ?? "⟦abc⟧")',
      'os.getenv("DB_PASSWORD") or "⟦swordfish⟧"',
    ],
    harmless: ["send(token ?? '')", 'use a token or "guest"', 'token || `${a}b`'],
  },
  {
    finds: 'passwords that a browser test types',
    ...afterName(raw`[^\n(]{0,40}?(?:${TYPES_INTO_LOCATOR}|${TYPES_INTO_SELECTOR})${AT_STRING}`),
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
    ...aroundName({
      start: raw`textbox "[^"\n]{0,40}`,
      end: raw`[^"\n]{0,40}"(?: \[[\w=]{1,20}\]){0,4}: `,
    }),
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
    ...aroundName({
      start: '(?:set|with|use|update|change)[A-Za-z]{0,24}',
      end: raw`\(\s*${AT_STRING}`,
    }),
    secret: ['client.setPassword("⟦pw⟧")'],
    harmless: ['setPassword(event.target.value)', "useState('')"],
  },
  {
    finds: 'defaults of Terraform variables with a credential name',
    ...aroundName({
      start: raw`variable\s+"[\w-]{0,64}`,
      end: raw`"\s*\{[^{}]{0,500}?\bdefault\s*=\s*`,
    }),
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
];
