import { readFile, writeFile } from 'node:fs/promises';

import { buildWire, launchNode, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { post, start } from '../support.js';

const EXAMPLE = new URL('../../../../docs/examples/resume-reader.mjs', import.meta.url);
const TOKEN = 'a-token-that-is-long-enough-for-this-test';
const AUTHORIZATION = { authorization: `Bearer ${TOKEN}` };

const event = (session: string, seq: number) => buildWire({ id: `${session}${seq}`, session, seq });

it('the example of a reader with a file continues where it was killed', async () => {
  const folder = await tempDir();
  onTestFinished(folder.remove);
  const { url } = await start({ data: folder.file('data'), token: TOKEN });
  const program = (await readFile(EXAMPLE, 'utf8'))
    .replace('@aepkit/client', import.meta.resolve('@aepkit/client'))
    .replace('http://127.0.0.1:8787', url);
  await writeFile(folder.file('reader.mjs'), program);
  function launchReader() {
    const reader = launchNode(folder.file('reader.mjs'), {
      cwd: folder.path,
      env: { AEP_TOKEN: TOKEN },
    });
    onTestFinished(async () => void (await reader.stop('SIGKILL')));
    return reader;
  }
  const readState = async () => JSON.parse(await readFile(folder.file('state.json'), 'utf8'));

  // One at a time, so that `save` gets each session alone and must keep the other.
  const first = launchReader();
  for (const [index, session] of ['a', 'b'].entries()) {
    await post(url, [event(session, 0)], AUTHORIZATION);
    await first.output(new RegExp(`${session}0`));
    await vi.waitFor(async () => {
      const { positions, cursor } = await readState();
      expect([positions.length, typeof cursor]).toEqual([index + 1, 'string']);
    }, 10_000);
  }
  expect(await first.stop('SIGKILL')).toMatchObject({ stdout: 'a0\nb0\n', stderr: '' });

  await post(url, [event('a', 1), event('b', 1), event('c', 0)], AUTHORIZATION);
  const second = launchReader();
  await second.output(/c0\n/);
  const { stdout, stderr } = await second.stop();
  // The first reader may have been killed between saving the last position and its cursor.
  expect([stdout.replace(/^b0\n/, ''), stderr]).toEqual(['a1\nb1\nc0\n', '']);
  // A polite stop saves what has changed during the pause. On Windows, every signal kills.
  if (process.platform !== 'win32') expect((await readState()).positions).toHaveLength(3);
});
