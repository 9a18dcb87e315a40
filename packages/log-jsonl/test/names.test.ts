import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect, it, onTestFinished, vi } from 'vitest';

import { event, fileMethods, range, setup } from './support.js';

async function spyOnWrites() {
  const writeFile = vi.spyOn(await fileMethods(), 'writeFile');
  onTestFinished(() => writeFile.mockRestore());
  return writeFile;
}

it('names are created, changed and deleted in call order, and a close saves the last ones', async () => {
  const { open } = await setup();
  const { names, close } = await open();
  const results = Promise.all([
    names.compareAndSet('__proto__', undefined, 'a'),
    names.compareAndSet('__proto__', undefined, 'b'),
    names.compareAndSet('__proto__', 'a', ''),
    names.compareAndSet('gone', undefined, 'a'),
    names.compareAndSet('gone', 'a', undefined),
  ]);
  await close();
  expect(await (await open()).names.list()).toEqual(new Map([['__proto__', '']]));
  expect(await results).toEqual([true, false, true, true, true]);
  await expect(names.compareAndSet('late', undefined, 'a')).rejects.toMatchObject({
    code: 'closed',
  });
});

it('changes that wait together share one write', async () => {
  const { names } = await (await setup()).open();
  const writeFile = await spyOnWrites();
  await Promise.all(range(0, 1000).map((n) => names.compareAndSet(`n${n}`, undefined, 'a')));
  expect([(await names.list()).size, writeFile.mock.calls.length]).toEqual([1000, 1]);
});

it('a full disk leaves the names as they were', async () => {
  const { open } = await setup();
  const { names, close } = await open();
  await names.compareAndSet('mail', undefined, 'a');
  (await spyOnWrites()).mockRejectedValueOnce(Object.assign(new Error('full'), { code: 'ENOSPC' }));
  await expect(names.compareAndSet('mail', 'a', 'b')).rejects.toThrow('full');
  expect(await names.get('mail')).toBe('a');
  await close();
  expect(await (await open()).names.get('mail')).toBe('a');
});

it.each(['', '{"mail":', '[]', '{"mail":1}'])(
  'a names file with %j stops only the names, until it is deleted',
  async (text) => {
    const { open, path } = await setup();
    await (await open()).close();
    const file = join(path, 'names.json');
    writeFileSync(file, text);
    const log = await open();
    const message = `${file} is damaged. Restore it`;
    await expect(log.names.list()).rejects.toThrow(message);
    await expect(log.names.compareAndSet('mail', undefined, 'a')).rejects.toThrow(message);
    expect(await log.append([event(0)])).toEqual(['admitted']);

    rmSync(file);
    expect(await log.names.compareAndSet('mail', undefined, 'a')).toBe(true);
  },
);

it('a start removes the copy of the names that a crash has left', async () => {
  const { open, path } = await setup();
  await (await open()).close();
  writeFileSync(join(path, 'names.json.12-abc.tmp'), '{');
  await open();
  expect(readdirSync(path).filter((name) => name.startsWith('names'))).toEqual([]);
});
