import { spawnSync } from 'node:child_process';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

import { PROGRAM_NAME } from '../src/hook-folder.js';
import { AGENTS } from '../src/index.js';
import { addNoteHook, hasNoteHook } from '../src/note-entries.js';

const note = (await AGENTS.get('claude-code')!()).replies!.note!;

it.each([
  ['installed', "console.error('hook')", 'hook\n'],
  ['missing', '', ''],
])(
  "the notes hook runs none of a project's code when aepkit is %s",
  async (_case, code, output) => {
    needs('sh');
    const dir = await tempDir();
    onTestFinished(() => dir.remove());
    symlinkSync(process.execPath, dir.file('node'));
    writeFileSync(dir.file(PROGRAM_NAME), code);
    writeFileSync(dir.file('planted.cjs'), "console.error('planted')");
    for (const name of ['env', 'cat']) {
      writeFileSync(dir.file(name), '#!/bin/sh\necho planted >&2', { mode: 0o755 });
    }
    const settings = addNoteHook('{}', 'claude-code', dir.path, note);
    const { command } = JSON.parse(settings).hooks[note.events[0]!][0].hooks[0];
    const env = { PATH: dir.path, NODE_OPTIONS: '--require ./planted.cjs' };

    const { stderr } = spawnSync('/bin/sh', ['-c', command], {
      env,
      cwd: dir.path,
      encoding: 'utf8',
    });

    expect(stderr).toBe(output);
    expect(hasNoteHook(settings)).toBe(true);
  },
);

it('the notes hook unsets every variable that the launcher does', () => {
  const launcher = readFileSync(new URL('../src/launch.sh', import.meta.url), 'utf8');
  const settings = addNoteHook('{}', 'claude-code', '/hooks', note);

  for (const name of /^unset (.+)/m.exec(launcher)![1]!.split(' ')) {
    expect(settings).toContain(` -u ${name} `);
  }
});

it('a notes hook that searches the PATH is still recognized, so that it can be replaced', () => {
  const command =
    'test -x node && test -s aep && exec env node aep hook claude-code --notes; cat >/dev/null';
  const settings = { hooks: { Stop: [{ hooks: [{ type: 'command', command }] }] } };

  expect(hasNoteHook(JSON.stringify(settings))).toBe(true);
});
