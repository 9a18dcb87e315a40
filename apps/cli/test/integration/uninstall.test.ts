import { existsSync } from 'node:fs';
import { readdir, rm, utimes } from 'node:fs/promises';

import { stopServer } from '@aepkit/history/storage/running-server';
import { tempDir } from '@aepkit/testkit';
import { writeFiles } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { aepIn, startMonitor } from '../support.js';

it(
  'a monitor replaces one from before an upgrade, and uninstall stops it and deletes only its files, on request',
  { timeout: 180_000 },
  async () => {
    needs('Unix sockets');
    await using home = await tempDir();
    await writeFiles(home, { 'documents/thesis.txt': 'mine', '.codex/hooks.json': '{ broken' });
    const aep = aepIn(home.path);
    const env = { AEP_DATA: home.file('documents') };
    const old = await startMonitor(aep, [], env);
    await utimes(home.file('documents/owner-token'), 0, 0);
    const monitor = await startMonitor(aep, [], env);
    expect(await old.process.exit).toMatchObject({ code: 0 });

    // After a crash, another program has the process id, and another monitor has the port.
    await writeFiles(home, {
      'crashed/owner-token': JSON.stringify({
        url: monitor.url,
        token: 'o'.repeat(43),
        pid: monitor.process.child.pid,
      }),
    });
    expect(await stopServer(home.file('crashed'))).toBe(false);
    // Without its socket, the right monitor is still found.
    await rm(home.file('documents/hook/socket'));

    expect(await aep.run(['uninstall', '--delete-data'], { env })).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('Add --yes') as string,
    });
    const kept = await aep.run(['uninstall', '--yes'], { env });
    expect(kept).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(
        /Left on this machine:.*hooks\.json is not valid JSON.*documents: history/s,
      ) as string,
    });
    expect(await monitor.process.exit).toMatchObject({ code: 0 });
    expect(
      ['history.sqlite', 'hook/launch'].map((name) => existsSync(home.file(`documents/${name}`))),
    ).toEqual([true, false]);

    await aep.run(['uninstall', '--yes', '--delete-data'], { env });
    expect(await readdir(home.file('documents'))).toEqual(['thesis.txt']);
  },
);
