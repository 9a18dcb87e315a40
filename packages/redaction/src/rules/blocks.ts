import { type NestedCheck, nestedCheck } from '../nested-secrets.js';
import { INSERT, readInsert } from '../readers/insert.js';
import { readLiteral } from '../readers/literal.js';
import { readKeyEnd } from '../readers/private-key.js';
import { readTable } from '../readers/table.js';
import { OPENS_BLOCK, readYamlBlock } from '../readers/yaml.js';
import type { Rule } from '../rule.js';
import { hasBothCases } from '../values.js';
import { afterName } from './syntax.js';

const { raw } = String;

/** Returns the check for the values under the name that a match starts with. */
function checkUnder(match: string): NestedCheck {
  const name = match.replace(/[^\w-][^]*/, '');
  return nestedCheck(name);
}

/** Secrets identified by their enclosing block. {@link Rule} explains the notation. */
export const BLOCKS: readonly Rule[] = [
  {
    finds: 'YAML values under a credential name',
    ...afterName(`s?["']?${OPENS_BLOCK}`),
    read: (text: string, offset: number, match: string) =>
      readYamlBlock(text, offset, checkUnder(match)),
    secret: [
      'passwords:\n  admin: ⟦swordfish⟧\n  # the others\n  guests:\n    - "⟦a b⟧"\nport: x',
      'api_keys:\n- ⟦{a12}⟧\n- ⟦{x12}⟧',
      'secrets:\r\n  db: |\r\n    ⟦one\r\n    two⟧',
    ],
    harmless: [
      'secrets:\n  db:\n    file: ./db.txt\n    external: true',
      'secrets:\n  - certificate',
      'Passwords:\n- must be long',
      'tokens:\n  input: 1200\n  model: small',
      'for item in secrets:\n    total: Sum',
    ],
  },
  {
    finds: 'strings in a list or an object under a credential name',
    ...afterName(raw`s?["']?\]?[ \t]*(?::|=>?)\s{0,64}(?=[[{])`),
    read: (text: string, offset: number, match: string) =>
      readLiteral(text, offset, checkUnder(match)),
    secret: [
      "passwords = {'admin': '⟦swordfish⟧', 'guests': ['⟦a⟧', '⟦b⟧']}; x = 'y'",
      "apiKeys: { type: 'live', maps: '⟦abc⟧' }",
    ],
    harmless: [
      "secrets = { db: read('db'), mail: env['MAIL'] }",
      "tokens = ['if', 'else']",
      'secrets = []',
    ],
  },
  {
    finds: 'plain entries of Kubernetes secrets',
    before: new RegExp(`stringData${OPENS_BLOCK}`, 'g'),
    read: (text: string, offset: number) => readYamlBlock(text, offset, () => true),
    secret: ['stringData:\n  url: ⟦a b⟧\n  app.conf: |\n    ⟦one\n    two⟧\ntype: Opaque'],
    harmless: ['stringData:\ntype: Opaque'],
  },
  {
    finds: 'columns with a credential name in SQL and CSV output',
    ...afterName(raw`(?="?(?: ?[|│,;\t]|  | ?\r?\n))`),
    read: readTable,
    secret: [
      ' id | password \n----+----------\n  1 | ⟦swordfish⟧\n  2 | NULL\n  3 | ⟦a b⟧\n(3 rows)',
      '| name | api_key |\n+------+---------+\n| bob  | ⟦abc123x⟧ |',
      'name,password,role\r\n"Lee, Kim","⟦a,b⟧",admin\r\nbob,⟦tiger⟧,guest',
      'password\tuser\n⟦tiger⟧\tscott',
      'user   password\n-----  --------\nscott  ⟦tiger⟧',
    ],
    harmless: [
      '| Token | Meaning |\n|---|---|\n| if | a condition |',
      '  user, password, host,\n  port, name, options,',
      '    41\t    or not next_token\n    42\t    claim(job_id=job.id)',
      'NAME      SECRETS   AGE\ndefault   1         12d',
    ],
  },
  {
    finds: 'columns with a credential name in INSERT statements',
    before: new RegExp(String.raw`${INSERT}[\w."\x60]{1,128}\s{0,8}\(`, 'gi'),
    read: readInsert,
    secret: [
      "INSERT INTO users (name, password) VALUES ('a, b', '⟦it''s⟧'), (f(1, 2), crypt('⟦pw⟧'));",
    ],
    harmless: ["INSERT INTO users (name, password) VALUES ('bob', $1)"],
  },
  {
    finds: 'ends of private keys',
    before: /-----END [A-Z0-9 ]{0,40}PRIVATE KEY(?: BLOCK)?-----/g,
    read: readKeyEnd,
    secret: ['$ tail -3 key\n⟦{a64}\nAbc=\n-----END RSA PRIVATE KEY-----⟧\nok'],
    harmless: ['it ends with -----END PRIVATE KEY-----'],
  },
  {
    finds: 'middles of private keys',
    // PEM wraps lines at 64 characters, and OpenSSH at 70.
    match: /^(?:[A-Za-z0-9+/]{64}(?:[A-Za-z0-9+/]{6})?\r?\n){2,2000}[A-Za-z0-9+/=]{1,70}$/gm,
    accepts: hasBothCases,
    secret: ['$ sed -n 2,4p key\n⟦{a64}\n{a64}\n{a64}⟧'],
    harmless: ['{x64}\n{x64}\n{x64}'],
  },
];
