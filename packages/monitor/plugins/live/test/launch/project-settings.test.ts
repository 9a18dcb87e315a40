import { realpathSync } from 'node:fs';
import fs from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';

import { loadAgent } from '@aepkit/agents';
import { createStateStore } from '@aepkit/endpoint/testing';
import { findProject } from '@aepkit/installation/repository';
import { expect, it, onTestFinished, vi } from 'vitest';

import { LOCAL_STARTS, LocalStarts } from '../../src/launch/local-starts.js';
import { readProjectSettings } from '../../src/launch/project-settings.js';
import { freshHome } from '../fakes.js';
import { createRepository, write } from './machine.js';

async function createProject() {
  const folder = join(realpathSync.native((await freshHome()).path), 'shop');
  const place = { ...(await findProject(createRepository(folder))), folder };
  const { remote } = (await loadAgent('claude-code')).startup!;
  const read = (text: string) => {
    write(join(folder, remote.savedRules!.file), text);
    return readProjectSettings(remote, place);
  };
  return { folder, place, read };
}

it.for([
  ['{"hooks":1,"env":2}', '{"env":2,"hooks":1}', false],
  ['{"hooks":1}', '{"hooks":2}', true],
  ['{}', '{"permissions":{"allow":["Bash"]}}', true],
  ['{}', '{"permissions":{"allow":"Bash"}}', true],
  ['{}', '{"permissions":7}', true],
] as const)(
  'going from %s to %s is a change of settings: %s',
  async ([before, after, isChange]) => {
    const { folder, place, read } = await createProject();
    const starts = new LocalStarts(await createStateStore(folder).open(LOCAL_STARTS));
    await starts.recordSettings('claude-code', folder, await read(before));
    expect(starts.findChange('claude-code', place, await read(after)) !== undefined).toBe(isChange);
  },
);

it('a settings folder with too many files counts as unreadable', async () => {
  const { folder, place } = await createProject();
  await fs.mkdir(join(folder, 'huge'));
  const entries = Array.from({ length: 20_001 }, (_, index) => ({
    name: `${index}`,
    isFile: () => true,
  }));
  const opendir = vi.spyOn(fs, 'opendir').mockResolvedValue(entries as never);
  syncBuiltinESMExports();
  onTestFinished(() => {
    opendir.mockRestore();
    syncBuiltinESMExports();
  });
  const [setting] = await readProjectSettings({ projectSettings: ['huge'] }, place);
  expect(setting).toHaveProperty('digest', undefined);
});
