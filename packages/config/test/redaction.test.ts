import { writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import {
  checkSecretList,
  checkSecretSettings,
  readSecretList,
  type RedactionValues,
  redactorOptions,
} from '../src/redaction.js';

async function readList(content: string | Uint8Array) {
  await using dir = await tempDir();
  await writeFile(dir.file('secrets'), content);
  return readSecretList(dir.file('secrets'));
}

/** Reads a file as a starting server does. */
async function read(content: string | Uint8Array): Promise<readonly string[]> {
  const list = await readList(content);
  checkSecretList(list);
  return list.secrets;
}

const valuesWith = (values: Partial<RedactionValues>): RedactionValues => ({
  'redact-env': [],
  'redact-file': undefined,
  'redact-prefix': [],
  'redact-pattern': [],
  'redact-home': [],
  'redact-pii': true,
  ...values,
});

const compile = (pattern: string) =>
  redactorOptions(valuesWith({ 'redact-pattern': [pattern] })).patterns[0];

it.each([
  ['Notepad', '\ufeffblue-horse  \r\n\r\ngrün-lama\r\n'],
  ['carriage returns alone', 'blue-horse\rgrün-lama'],
  ['echo in cmd.exe', '"blue-horse" \r\n\'grün-lama\' \r\n'],
  ['cat of two files with marks', '\ufeffblue-horse\n\ufeffgrün-lama\n'],
])('redact-file is read as saved with %s', async (_, text) => {
  expect(await read(text)).toEqual(['blue-horse', 'grün-lama']);
});

it.each([
  ['UTF-16', Buffer.from('\ufeffblue-horse\r\n', 'utf16le'), 'Save it as UTF-8'],
  ['appended UTF-16', Buffer.from('first\nb\0l\0u\0e\0'), 'Save it as UTF-8'],
  ['Windows-1252', Buffer.from('grün-lama', 'latin1'), 'Save it as UTF-8'],
  ['more than 1 MiB', Buffer.alloc(1024 ** 2 + 1, '\n'), 'is larger than'],
])('a redact-file in %s is refused', async (_, bytes, message) => {
  await expect(read(bytes)).rejects.toThrow(message);
});

it.each([
  'DB_PASSWORD=blue-horse',
  'dbPassword=blue-horse',
  'export TOKEN="blue-horse"',
  'db.password = blue-horse',
  'password: blue-horse # staging',
  '"password": "blue-horse",',
  'blue-horse  # staging database',
  '"blue-horse" # the "old" one',
  '["blue-horse"]',
  '[blue-horse]',
  '"gray-wolf", "blue-horse"',
  'gray-wolf,blue-horse',
  'staging\tblue-horse',
  '- blue-horse',
  '“blue-horse”',
  '`blue-horse`',
  'blue-horse\u200b',
  'Server=db;Password=blue-horse;',
  String.raw`gray-wolf\nblue-horse`,
  String.raw`blue-horse\tgray-wolf`,
  String.raw`blue-horse\r\n`,
  'password:blue-horse',
  'API_KEY:blue-horse',
])('the line %j is reported without being quoted, and accepted in quotes', async (line) => {
  const { secrets, problems } = await readList(`first\n${line}\nlast`);
  expect(problems).toEqual([expect.stringMatching(/^(?!.*horse)line 2 /)]);
  expect(secrets).toEqual(expect.arrayContaining(['first', 'blue-horse', 'last']));
  expect(secrets).toContain(line);
  expect(await read(`'${line}'`)).toEqual([line]);
});

it.each([
  ['correct horse battery', []],
  ['KEY=QUJDRA==', ['QUJDRA==']],
  ['DEBUG=true', []],
  ['plum-7741 (staging database)', ['plum-7741']],
  ['${DB_PASSWORD}', []],
])('the doubtful line %j costs no ordinary word', async (line, guesses) => {
  const { secrets, problems } = await readList(line);
  expect(problems).toHaveLength(1);
  expect(secrets.filter((secret) => !secret.startsWith(line.slice(0, -1)))).toEqual(guesses);
});

it.each(['$S3_KEY', '%S3_KEY%', '$db_password', '$env:DB_PASSWORD', '${DB_PASSWORD:-x}'])(
  'the line %s is taken for a variable, unless it is in quotes',
  async (line) => {
    await expect(read(line)).rejects.toThrow('the name of a variable');
    expect(await read(`'${line}'`)).toEqual([line]);
  },
);

it.each([
  '$2b$12$R9h/cIPz0gi.URNNX3kh2O',
  '$unshine42',
  'user:pass',
  'monkey:bars',
  'secret://a/b',
])('the secret %s is taken for neither a variable nor a name', async (secret) => {
  expect(await read(secret)).toEqual([secret]);
});

it('comments and the markers of a PEM block are no secrets', async () => {
  const pem = '-----BEGIN RSA KEY-----\nProc-Type: 4,ENCRYPTED\n\nQUJD\n-----END RSA KEY-----';
  expect(await read(`#\n## Staging, EU\n#hash-tag\n${pem}`)).toEqual([
    '#hash-tag',
    'Proc-Type: 4,ENCRYPTED',
    'QUJD',
  ]);
  await expect(read(`${pem}\nA=blue-horse`)).rejects.toThrow('line 6');
  await expect(read('-----BEGIN RSA KEY-----\nA=blue-horse')).rejects.toThrow('line 2');
});

it('a secret in double quotes is listed with and without its escapes', async () => {
  expect(await read(String.raw`"blue\"horse"`)).toEqual([String.raw`blue\"horse`, 'blue"horse']);
});

it.each([
  { 'redact-env': ['HOME', 'blue-horse'] },
  { 'redact-env': ['bluehorse'] },
  { 'redact-env': ['DB_PASSWORD=blue-horse'] },
  { 'redact-env': ['JBSWY3DPHORSE'] },
  { 'redact-prefix': ['acme_7Gw2ZtK9horse'] },
  { 'redact-prefix': ['blueHorse77'] },
  { 'redact-pattern': ['blue(horse'] },
  { 'redact-file': 'blue-horse' },
])('%j is refused without being quoted', (given) => {
  const check = () => {
    checkSecretSettings(valuesWith(given));
    redactorOptions(valuesWith(given));
  };
  expect(check).toThrow(/^(?!.*horse).*redact-/i);
  expect(check).not.toThrow(expect.objectContaining({ cause: expect.anything() as unknown }));
});

it('redact-env takes any variable that is set, and unset ones in capitals', () => {
  vi.stubEnv('shop_key', '"blue-horse"');
  onTestFinished(() => void vi.unstubAllEnvs());
  const values = valuesWith({
    'redact-env': ['shop_key', 'S3_UNSET_KEY', 'UNSETPASSWORD'],
    'redact-prefix': ['ghp_', 'acme-', 'AKIA', 'sk-ant-api03', 'acme_service_account_'],
  });
  checkSecretSettings(values);
  expect(redactorOptions(values).secretValues).toEqual(['blue-horse']);
});

it.each(['k7!', '"k7!"'])(
  'the line %s is too short, but one more character will do',
  async (line) => {
    await expect(read(`first\n${line}`)).rejects.toThrow(/^(?!.*k7!).*line 2 .*has fewer than 4/);
    expect(await read(line.replace('!', '!!'))).toEqual(['k7!!']);
  },
);

it.each(['QUJDRA==', 'JBSWY3DPEH======', '$k7#Qx!p2', 'postgres://kim:pw@db/shop'])(
  'the secret %s is not taken for an assignment',
  async (secret) => {
    expect(await read(secret)).toEqual([secret]);
  },
);

it.each([
  ['\bEMP-[0-9]{6}\b', 'single quotes'],
  [String.raw`/EMP-\d{6}/u`, 'without the slashes'],
  [String.raw`/EMP-\d{6}/`, 'without the slashes'],
])('the pattern %j, which would match nothing, is refused', (pattern, message) => {
  expect(() => compile(pattern)).toThrow(message);
});

it.each([
  [String.raw`\bEMP-\d{6}\b`, 'an EMP-123456'],
  [String.raw`\/keys/\w+/`, '/keys/abc/'],
  [String.raw`/keys/\w+`, '/keys/abc'],
])('the pattern %j is accepted', (pattern, text) => {
  expect(text).toMatch(compile(pattern)!);
});
