// AEP's official Python SDK, against each of our three servers.
import { hash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';

import { launchNode, tempDir } from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';
import { beforeAll, describe, expect, it } from 'vitest';

import { aepIn } from '../../test/support.js';
import { fromDocs, needsPython, read, runPython } from './support.mjs';

needsPython();

const TOKEN = 'a-token-for-the-official-python-sdk';

describe.each([
  ['relay', 'relay/bin/aep-relay.js', []],
  ['collector', 'collector/bin/aep-collector.js', ['--data', 'data']],
  ['monitor', 'cli/bin/aep.js', ['monitor']],
])('with the %s', (_, program, args) => {
  let url;
  beforeAll(async () => {
    const home = await tempDir();
    const entry = `python emit,observe,control sha256:${hash('sha256', TOKEN)}\n`;
    await writeFile(home.file('tokens'), entry, { mode: 0o600 });
    const server = launchNode(join(import.meta.dirname, '../../..', program), {
      args: [...args, '--port', '0', '--token-file', 'tokens'],
      cwd: home.path,
      env: cleanEnv(home.path),
    });
    [url] = await server.output(/http:\/\/127\.0\.0\.1:\d+/);
    return () => server.stop().then(home.remove);
  });

  const runExample = (token) =>
    runPython(fromDocs(/(?<=```python\n)[^`]*aep_sdk[^`]*/, url), [`AEP_TOKEN=${token}`]);
  const call = (name) =>
    runPython(`${read('sdk.py')}\n${name}()`, [`AEP_URL=${url}`, `AEP_TOKEN=${TOKEN}`]);

  it("the guide's example reports a valid turn", async () => {
    expect(await runExample(TOKEN)).toBe('');
    const aep = aepIn(homedir());
    const tail = ['tail', '--json', '--no-follow', '--agent', 'night-shift'];
    const { stdout } = await aep.call(tail, { env: { AEP_URL: url, AEP_TOKEN: TOKEN } });
    expect(stdout).toMatch(/Check the backups.*\n.*The backups are fine/);
    expect(await aep.call(['validate', '-'], { input: stdout })).toMatchObject({ code: 0 });
  });

  it("the guide's example prints a refusal", async () => {
    expect(await runExample('wrong')).toContain('401');
  });

  it('the SDK receives stored and live Events as it sent them', () => call('follow'));

  it("the SDK's async consumer resumes after a position", () => call('resume'));

  it('the SDK pauses an agent, and is refused a command that the agent lacks', async () => {
    expect(await call('control')).toBe('executed control.pause\nunsupported control.resume\n');
  });
});
