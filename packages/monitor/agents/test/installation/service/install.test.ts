import { readFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { borrowEnv, cleanEnv, writeFiles } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { expect, it, vi } from 'vitest';

import { installPaths } from '../../../src/installation/index.js';
import { Service } from '../../../src/installation/service/index.js';

needs('systemd');

async function createUser(files: Record<string, string> = { 'bin/systemctl': '#!/bin/sh\n' }) {
  const home = await tempDir();
  await writeFiles(home, files);
  const env = borrowEnv(
    cleanEnv(home.path, { PATH: home.file('bin'), AGENT_HOME: '/agent', SECRET: 'hunter2' }),
  );
  return {
    service: new Service(),
    async [Symbol.asyncDispose]() {
      env[Symbol.dispose]();
      await home.remove();
    },
  };
}

const copies = () => ({ installCopy: vi.fn(() => Promise.resolve()) });
const cannotCopy = { installCopy: () => Promise.reject(new Error('the disk is full')) };

it('the service runs the installed copy, and gets only the variables that it needs', async () => {
  await using user = await createUser();
  const installation = copies();
  await user.service.install(installation, ['AGENT_HOME']);

  const unit = await readFile(user.service.file, 'utf8');
  expect(installation.installCopy).toHaveBeenCalledOnce();
  expect(unit).toContain(installPaths().main);
  expect(unit).toContain('AGENT_HOME=/agent');
  expect(unit).not.toContain('hunter2');
});

it('nothing is copied on a machine without a service manager', async () => {
  await using user = await createUser({});
  const installation = copies();
  await expect(user.service.install(installation)).rejects.toMatchObject({ code: 'no-manager' });
  expect(installation.installCopy).not.toHaveBeenCalled();
});

it('a failed copy leaves no new service behind, but keeps one that was already installed', async () => {
  await using user = await createUser();
  await expect(user.service.install(cannotCopy)).rejects.toThrow('the disk is full');
  expect(user.service.isInstalled).toBe(false);

  await user.service.install(copies());
  await expect(user.service.install(cannotCopy)).rejects.toThrow('the disk is full');
  expect(user.service.isInstalled).toBe(true);
});

it('reports the exit code of a service manager that fails without a message', async () => {
  await using user = await createUser({ 'bin/systemctl': '#!/bin/sh\nexit 3\n' });
  await expect(user.service.enable()).rejects.toThrow('systemctl failed with exit code 3');
});
