// Our servers pass our checker, started the way that a newcomer starts them.
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { type Aep, aepIn, startMonitor } from '../support.js';

const TOKEN = { AEP_TOKEN: 'a-token-for-the-relay' };
const SLOW = { timeout: 120_000 };

/** Returns the checks that didn't pass, such as `skip control`, and the advice. */
async function check(aep: Aep, url: string, env: Record<string, string> = {}) {
  const { code, stdout, stderr } = await aep.run(['conformance', url, '--timeout', '60'], { env });
  expect(code, stdout + stderr).toBe(0);
  const findings = stdout.matchAll(/^(warn|skip) +(\S+)/gm);
  return { findings: [...findings].map(([, result, name]) => `${result} ${name}`), stdout, stderr };
}

it('a new monitor passes for a person and an agent, and can be cleaned up', SLOW, async () => {
  await using home = await tempDir();
  const aep = aepIn(home.path);
  const { url, process: monitor } = await startMonitor(aep);
  try {
    const agent = await check(aep, url, { CLAUDECODE: '1' });
    expect(agent.findings).toEqual([
      'warn anonymous',
      'skip exhaustion',
      'skip control',
      'skip accepts',
    ]);
    expect(agent.stdout).toContain('no right to send commands');
    expect(agent.stderr).toContain('ask your user to run: aep history delete');

    const person = await check(aep, url);
    expect(person.findings).toEqual(['warn anonymous', 'skip exhaustion']);
    const readHistory = async () => (await aep.run(['tail', '--no-follow', '--json'])).stdout;
    expect(await readHistory()).toContain('"conformance-');
    const [, command = ''] = /To remove them, run: aep (.+)/.exec(person.stderr) ?? [];
    expect(await aep.run([...command.split(' '), '--yes'])).toMatchObject({ code: 0 });
    expect(await readHistory()).toBe('');
  } finally {
    await monitor.stop();
  }
});

it.for([
  ['without a token', {}, ['authentication', 'anonymous', 'exhaustion', 'control', 'accepts']],
  ['with a token', TOKEN, ['exhaustion']],
] as const)('a relay %s passes', SLOW, async ([, env, skipped]) => {
  await using home = await tempDir();
  const aep = aepIn(home.path);
  const relay = aep.start(['relay', '--port', '0'], env);
  onTestFinished(async () => void (await relay.stop()));
  const [, url = ''] = await relay.output(/ready at (http:\/\/[\d.:]+)/);
  const { findings, stderr } = await check(aep, url, env);
  expect(findings).toEqual(skipped.map((name) => `skip ${name}`));
  expect(stderr).toContain('left sessions named conformance-*');
});
