import { buildWire, type TempDir, tempDir } from '@aepkit/testkit';
import { writeFiles } from '@aepkit/testkit/commands';
import { afterEach, beforeEach, expect, it } from 'vitest';

import { aepIn, startMonitor, type TestMonitor } from '../../support.js';

const TIME = '2020-01-01T12:00:00Z';
/** Older versions of Codex do not report the end of a turn. */
const TRANSCRIPT = [
  { type: 'session_meta', payload: { id: 'copied', cwd: '/shop' } },
  { type: 'event_msg', payload: { type: 'user_message', message: 'Say hello' } },
  { type: 'event_msg', payload: { type: 'agent_message', message: 'Hello' } },
].map((line) => `${JSON.stringify({ timestamp: TIME, ...line })}\n`);

let home: TempDir;
let monitor: TestMonitor;

const aep = (...args: string[]) => aepIn(home.path).run(args, { env: { AEP_PORT: monitor.port } });

beforeEach(async () => {
  home = await tempDir();
  await writeFiles(home, { '.codex/sessions/rollout-copied.jsonl': TRANSCRIPT.join('') });
  monitor = await startMonitor(aepIn(home.path), {
    capture: 'redacted',
    uplink: 'http://127.0.0.1:2',
  });
  const steps = Object.entries({ 'run.started': {}, 'tool.failed': { tool: { name: 'Bash' } } });
  const body = steps
    .map(
      ([type, data], seq) =>
        buildWire({ session: 'bare', run: 'r', time: TIME, type, data, seq }).json,
    )
    .join('\n');
  await fetch(`${monitor.url}/events`, {
    method: 'POST',
    body,
    headers: { 'content-type': 'application/x-ndjson', 'aep-version': '0.1' },
  });
});

afterEach(async () => {
  await monitor.close();
  await home.remove();
});

it('show and search name aep setup if no text is stored, and a silent turn is not working', async () => {
  expect((await aep('show', 'bare')).stdout).toMatch(/Turn 1 [^]*No result[^]*aep setup\n$/);
  expect((await aep('search', 'zebra')).stderr).toContain('aep setup');
});

it('usage by model has a line for turns without a model', async () => {
  expect((await aep('usage', '--by', 'model', '--since', '2019-12-01')).stdout).toMatch(
    /^unknown +– +– +1 +1 .*\nTotal +– +– +1 +1 /m,
  );
});

it.each([[[]], [['--from', 'codex']]])(
  'import %j with a folder of transcripts names the command that reads them',
  async (flags) => {
    expect((await aep('history', 'import', ...flags, home.file('.codex/sessions'))).stderr).toMatch(
      /agent's own folder.* Run: aep history import --from (all|codex)\n$/,
    );
  },
);

it('a fresh copy of an old transcript is new only once, and search then needs no set-up', async () => {
  await aep('history', 'import', '--from', 'codex');
  expect((await aep('history', 'import', '--from', 'codex', '--dry-run')).stderr).toMatch(
    /no changes\n.*The monitor will add it later/,
  );
  expect((await aep('show', 'copied')).stdout).toMatch(/Turn 1 [^]*No result/);
  expect((await aep('search', 'zebra')).stderr).toBe('No results. Try fewer words.\n');
});

it('doctor reports that the monitor of the team is down', async () => {
  expect((await aep('doctor')).stdout).toMatch(
    /^problem +uplink +cannot send to http:\/\/127.0.0.1:2/m,
  );
});
