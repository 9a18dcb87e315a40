import { writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { readSecretLines, redactorOptions } from '../src/redaction.js';

async function read(content: string | Uint8Array): Promise<string[]> {
  await using dir = await tempDir();
  await writeFile(dir.file('secrets'), content);
  return readSecretLines(dir.file('secrets'));
}

const compile = (pattern: string) =>
  redactorOptions({
    'redact-env': [],
    'redact-file': undefined,
    'redact-prefix': [],
    'redact-pattern': [pattern],
    'redact-home': [],
    'redact-pii': true,
  }).patterns[0];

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
  'export TOKEN="blue-horse"',
  'db.password = blue-horse',
  'password: blue-horse',
])('the line %s is refused without being quoted, and accepted in quotes', async (line) => {
  await expect(read(`first\n${line}`)).rejects.toThrow(/^(?!.*horse).*line 2 has a name/);
  expect(await read(`'${line}'`)).toEqual([line]);
});

it.each(['k7!', '"k7!"'])(
  'the line %s is too short, but one more character will do',
  async (line) => {
    await expect(read(`first\n${line}`)).rejects.toThrow(/^(?!.*k7!).*line 2 has fewer than 4/);
    expect(await read(line.replace('!', '!!'))).toEqual(['k7!!']);
  },
);

it.each(['QUJDRA==', 'JBSWY3DPEH======', 'k7=Qx!p2', 'postgres://kim:pw@db/shop?ssl=1'])(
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
