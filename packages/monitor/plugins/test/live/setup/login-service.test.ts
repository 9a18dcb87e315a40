import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

import type { Installation } from '@aepkit/agents/installation';
import { fakeService, startPlugins, type TestOptions } from '@aepkit/endpoint/testing';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { apiPlugin } from '../../../src/core/index.js';
import { loginServicePlugin } from '../../../src/live/setup/login-service.js';
import { PROGRAM } from '../../../src/live/setup/program.js';
import { fakePrograms, freshHome } from '../fakes.js';

needs('systemd');

interface Options {
  readonly hasProgram?: boolean;
  /** The subcommand of `systemctl` that fails. */
  readonly failing?: string;
  readonly sources?: TestOptions['sources'];
}

async function start({ hasProgram = true, failing = '', sources }: Options = {}) {
  const home = await freshHome();
  await fakePrograms({ systemctl: `shift; echo "$*" >> ~/calls; [ "$1" != "${failing}" ]` });
  const installCopy = vi.fn(() => Promise.resolve());
  const program = fakeService(PROGRAM, {
    installation: { installCopy } as unknown as Installation,
  });
  const plugins = [apiPlugin, ...(hasProgram ? [program] : []), loginServicePlugin];
  const endpoint = await startPlugins(plugins, { sources });
  onTestFinished(() => endpoint.close());
  return {
    installCopy,
    file: home.file('.config/systemd/user/aepkit.service'),
    call: async (method: string) => (await endpoint.call(`${method} /api/setup/service`)).body,
    readCalls: () => readFile(home.file('calls'), 'utf8'),
  };
}

it('the service is installed and removed without starting or stopping a monitor', async () => {
  const { call, file, installCopy, readCalls } = await start();
  const before = await call('GET');
  expect(await call('PUT')).toEqual({ installed: true, file });
  expect(before).toEqual({ installed: false, file, text: await readFile(file, 'utf8') });
  expect(installCopy).toHaveBeenCalledOnce();
  expect(await call('DELETE')).toEqual({ installed: false, file });
  expect(await readCalls()).toMatch(/\nenable aepkit\ndisable aepkit\n$/);
});

it.for<Options>([
  { hasProgram: false },
  { sources: { flags: { data: '/elsewhere' } } },
  { sources: { config: '/dev/null' } },
  { failing: 'show' },
])('with %j, nothing is offered, installed or copied', async (options) => {
  const { call, file, installCopy } = await start(options);
  expect(await call('GET')).toEqual({ installed: false, file });
  expect(await call('PUT')).toMatchObject({ error: 'no-service' });
  expect([existsSync(file), installCopy.mock.calls]).toEqual([false, []]);
});

it('a service that cannot be enabled, or has no program to run, is removed again', async () => {
  const { call, file, installCopy } = await start({ failing: 'enable' });
  expect([await call('PUT'), existsSync(file)]).toMatchObject([{ error: 'no-service' }, false]);
  installCopy.mockRejectedValue(new Error('/home/kim is full'));
  expect([await call('PUT'), existsSync(file)]).toMatchObject([{ error: 'internal-error' }, false]);
});

it("a person's own service of the same name is left alone", async () => {
  const { call, file } = await start();
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, 'mine');
  for (const method of ['PUT', 'DELETE']) {
    expect(await call(method)).toMatchObject({ error: 'no-service' });
  }
  expect(await readFile(file, 'utf8')).toBe('mine');
});
