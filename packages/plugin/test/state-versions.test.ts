import { chmod, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';

import { StateError } from '../src/errors.js';
import { pluginStateFolder, readState, writeState } from '../src/state-files.js';

const V0 = { name: 'list', schema: (value: unknown): value is unknown => value !== undefined };
const V1 = { ...V0, version: 1, migrate: (old: unknown) => [old, 1] };
const V2 = {
  name: 'list',
  schema: (value: unknown): value is unknown[] => Array.isArray(value),
  version: 2,
  migrate: (old: unknown, from: number) => Promise.resolve([from < 1 ? V1.migrate(old) : old, 2]),
};

/** Returns a data folder with these state files, and a way to read them all back. */
async function dataWith(files: Record<string, string>) {
  const dir = await tempDir();
  onTestFinished(async () => void (await dir[Symbol.asyncDispose]()));
  const folder = pluginStateFolder(dir.path);
  await mkdir(folder);
  for (const [name, text] of Object.entries(files)) {
    await writeFile(join(folder, name), text, { mode: 0o600 });
  }
  async function readFiles(): Promise<Record<string, string>> {
    const read = async (name: string) =>
      [name, await readFile(join(folder, name), 'utf8')] as const;
    return Object.fromEntries(await Promise.all((await readdir(folder)).map(read)));
  }
  return { data: dir.path, folder, readFiles };
}

it.each([7, null, 'text', { version: 9, value: 1 }])(
  'a state without a version keeps %j as bare JSON',
  async (value) => {
    const { data, readFiles } = await dataWith({});
    await writeState(data, V0, value);
    expect(await readFiles()).toEqual({ 'list.json': `${JSON.stringify(value)}\n` });
    expect(await readState(data, V0)).toEqual({ value });
    expect(await readState(data, V1)).toEqual({ value: [value, 1] });
  },
);

it.each([
  ['list.json', '0'],
  ['list.v1.json', '[0,1]'],
  ['list.v2.json', '[[0,1],2]'],
])('reading %s migrates it from its own version, and changes no file', async (name, text) => {
  const { data, readFiles } = await dataWith({ [name]: text });
  expect(await readState(data, V2)).toEqual({ value: [[0, 1], 2] });
  expect(await readFiles()).toEqual({ [name]: text });
});

it('without migrate, an earlier value is kept if it matches the schema, and is an error otherwise', async () => {
  const definition = { name: 'list', schema: V2.schema, version: 1 };
  const fitting = await dataWith({ 'list.json': '[0]' });
  expect(await readState(fitting.data, definition)).toEqual({ value: [0] });
  const other = await dataWith({ 'list.json': '0' });
  await expect(readState(other.data, definition)).rejects.toMatchObject({
    code: 'migration-failed',
  });
});

it('the latest version counts if a crash left an earlier one behind', async () => {
  const { data } = await dataWith({ 'list.json': '0', 'list.v9.json': '9', 'list.v10.json': '10' });
  expect(await readState(data, { ...V0, version: 10 })).toEqual({ value: 10 });
});

it("writing or removing a state leaves no earlier version, and spares other states' files", async () => {
  const others = { 'list-2.v5.json': '1', 'list.v5.json.bak': '1' };
  const written = await dataWith({ ...others, 'list.json': '0', 'list.v1.json': '[]' });
  await writeState(written.data, V2, [2]);
  expect(await written.readFiles()).toEqual({ ...others, 'list.v2.json': '[2]\n' });

  const removed = await dataWith({ ...others, 'list.json': '0', 'list.v2.json': '[]' });
  await writeState(removed.data, V2, undefined);
  expect(await removed.readFiles()).toEqual(others);
});

it('the earlier version stays if the new one cannot be written', async () => {
  const { data, readFiles } = await dataWith({ 'list.json': '0' });
  await expect(writeState(data, V2, [1n])).rejects.toThrow(TypeError);
  expect(await readFiles()).toEqual({ 'list.json': '0' });
});

describe.each([
  ['valid', '[]', 0o600],
  ['not JSON', 'a later format', 0o600],
  ['writable by others', '[]', 0o666],
])('a newer file that is %s', (_, text, mode) => {
  it.each<[string, (data: string) => Promise<unknown>]>([
    ['read', (data) => readState(data, V1)],
    ['replaced', (data) => writeState(data, V1, [])],
    ['removed', (data) => writeState(data, V1, undefined)],
  ])('is not %s, and the error names it', async (_action, use) => {
    const files = { 'list.v1.json': '[]', 'list.v2.json': text };
    const { data, folder, readFiles } = await dataWith(files);
    const file = join(folder, 'list.v2.json');
    await chmod(file, mode);
    await expect(use(data)).rejects.toMatchObject({
      code: 'newer-schema',
      message: expect.stringContaining(`${file} was written by a newer version`) as string,
    });
    expect(await readFiles()).toEqual(files);
  });
});

it.each<[string, (old: unknown) => unknown, (value: unknown) => unknown]>([
  ['throws', (old) => JSON.parse(String(old)) as unknown, Array.isArray],
  ['rejects', (old) => Promise.reject(new Error(String(old))), Array.isArray],
  ['returns the wrong shape', (old) => old, Array.isArray],
  ['returns nothing, although the schema allows that', () => undefined, () => true],
])('a migration that %s is an error, which never quotes the value', async (_, migrate, test) => {
  const { data, folder } = await dataWith({ 'list.json': '"secret"' });
  const validate = (value: unknown) => (test(value) ? { value: value ?? [] } : { issues: [] });
  const definition = { ...V1, schema: { '~standard': { validate } }, migrate };
  const error = (await readState(data, definition).catch((each: unknown) => each)) as StateError;
  expect(error).toBeInstanceOf(StateError);
  expect(error.code).toBe('migration-failed');
  expect(error.message).toContain(join(folder, 'list.json'));
  expect(error.message).not.toContain('secret');
});

it.each([{ version: -1 }, { version: 1.5 }, { version: '1' }, { migrate: String }])(
  'a definition with %o is rejected, even if nothing is stored',
  async (mistake) => {
    const { data } = await dataWith({});
    await expect(readState(data, { ...V0, ...mistake } as never)).rejects.toThrow(TypeError);
  },
);
