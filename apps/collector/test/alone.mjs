// Runs where only this package is installed; see tools/packaging/README.md.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';

const EVENT =
  '{"aep":"0.1","id":"e0","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a","agent":"a","session":"s","seq":0}';

export const expected = [true, 202, true];

async function startBin() {
  const require = createRequire(import.meta.url);
  const manifest = require.resolve('@aepkit/collector/package.json');
  const bin = join(manifest, '..', require(manifest).bin['aep-collector']);
  const child = spawn(process.execPath, [bin, '--port', '0', '--data', './from-bin']);
  const kill = () => child.kill('SIGKILL') && once(child, 'exit');
  let output = '';
  for await (const chunk of child.stderr.iterator({ destroyOnReturn: false })) {
    output += chunk;
    const url = /ready at (.+?),/.exec(output)?.[1];
    if (url !== undefined) return { url, kill };
  }
  throw new Error(`aep-collector didn't start: ${output}`);
}

export async function run({ logged }) {
  const first = await startBin();
  const { status } = await fetch(`${first.url}/events`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', 'AEP-Version': '0.1' },
    body: EVENT,
  });
  await first.kill();
  const second = await startBin();
  const replayed = await (await fetch(`${second.url}/stream?from=all&live=0`)).text();
  await second.kill();
  return [
    /^listening on http:\/\/127\.0\.0\.1:\d+$/.test(logged[0][0]),
    status,
    replayed.includes(EVENT),
  ];
}
