// Runs where only this package is installed; see tools/packaging/README.md.
import { spawn } from 'node:child_process';
import { once } from 'node:events';

const EVENT =
  '{"aep":"0.1","id":"e0","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a","agent":"a","session":"s","seq":0}';

export const expected = [true, 202, true];

async function startBin() {
  const bin = 'node_modules/@aepkit/collector/bin/aep-collector.js';
  const child = spawn(process.execPath, [bin, '--port', '0', '--data', './from-bin']);
  const [line] = await once(child.stderr, 'data');
  const kill = () => child.kill('SIGKILL') && once(child, 'exit');
  return { url: /ready at ([^,]+)/.exec(line)[1], kill };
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
