import { once } from 'node:events';
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { createClient } from '@aepkit/model/api/client';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { decodeTraces } from '@aepkit/monitor-plugins/otlp';
import { type TempDir, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { launchMonitor } from '../../monitor/support.js';
import { startTeam, tokenOf } from '../../monitor/team-support.js';

vi.setConfig({ testTimeout: 60_000 });
const PATIENT = { timeout: 40_000, interval: 2 };
const ALL = { from: ['claude-code'] };

/** Returns a transcript of Claude Code. Each turn has 30 input tokens, and two calls. */
function createSession(turns: number, startedAt: number): string {
  const usage = { input_tokens: 10 };
  const lines = Array.from({ length: turns }, (_, turn) => [
    { type: 'user', message: { content: 'Hello' } },
    ...['ls', 'npm test'].flatMap((command, index) => {
      const id = `${turn}-${index}`;
      const call = { type: 'tool_use', id, name: 'Bash', input: { command } };
      const failed = index === 1 && turn % 2 === 0;
      const result = { type: 'tool_result', tool_use_id: id, content: 'Oh', is_error: failed };
      // The first call of all never gets a result.
      const ends = id === '0-0' ? [] : [{ type: 'user', message: { content: [result] } }];
      return [{ type: 'assistant', message: { id, content: [call], usage } }, ...ends];
    }),
    {
      type: 'assistant',
      message: {
        id: `${turn}`,
        content: [{ type: 'text', text: 'Done.' }],
        stop_reason: 'end_turn',
        usage,
      },
    },
  ]);
  return lines
    .flat()
    .map((line, index) => {
      const ids = { sessionId: 's', uuid: `l${index}`, requestId: `l${index}` };
      const timestamp = new Date(startedAt + index).toISOString();
      return `${JSON.stringify({ ...line, ...ids, cwd: '/code/blog', timestamp })}\n`;
    })
    .join('');
}

function writePast(dir: TempDir, text: string): void {
  vi.stubEnv('CLAUDE_CONFIG_DIR', dir.path);
  onTestFinished(() => void vi.unstubAllEnvs());
  mkdirSync(dir.file('projects', 'blog'), { recursive: true });
  writeFileSync(dir.file('projects', 'blog', 's.jsonl'), text);
  utimesSync(dir.file('projects', 'blog', 's.jsonl'), 1000, 1000);
}

async function connect(data: string) {
  const { url = '', token = '' } = (await proveOwner(ownerTokenFile(data))) ?? {};
  return createClient({ url, token });
}

it.for([0, 1, 100])(
  'an import that is killed after %i calls resumes by itself, and stores nothing twice',
  async (calls) => {
    await using dir = await tempDir();
    writePast(dir, createSession(100, Date.UTC(2025, 0)));
    const data = dir.file('data');
    const killed = await launchMonitor({ data });
    const before = await connect(data);
    await before.call('POST /api/import', { body: ALL });
    await vi.waitUntil(async () => {
      const progress = (await before.call('GET /api/import')).import;
      return progress?.files === 1 && progress.calls >= calls;
    }, PATIENT);
    await killed.process.stop('SIGKILL');

    const monitor = await startMonitor({ port: 0, data });
    const api = await connect(data);
    const readOnceIdle = async () => {
      const isRunning = (await api.call('GET /api/import')).import?.state === 'running';
      return isRunning ? [] : (await api.call('GET /api/sessions')).sessions;
    };
    await expect
      .poll(readOnceIdle, { ...PATIENT, interval: 50 })
      .toMatchObject([{ turns: 100, calls: 200, inputTokens: 3000 }]);
    await monitor.close();
  },
);

/** Starts a monitor with an uplink and an OTLP export, and what receives both. */
async function startLaptop() {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const team = await startTeam();
  onTestFinished(() => team.close());
  const spans: string[] = [];
  const receiver = createServer((request, response) => {
    void buffer(request).then((body) => {
      spans.push(...decodeTraces(body, 'protobuf').spans.map((span) => JSON.stringify(span)));
      response.end();
    });
  });
  onTestFinished(() => void receiver.close());
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  const laptop = await startMonitor({
    port: 0,
    data: dir.file('data'),
    capture: 'redacted',
    uplink: team.url,
    'uplink-token': tokenOf('ann-laptop'),
    'uplink-capture': 'redacted',
    'otlp-export': `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`,
    'otlp-capture': 'redacted',
    'shutdown-ms': 50,
  });
  onTestFinished(() => laptop.close());

  return async function importAndSend(text: string) {
    writePast(dir, text);
    const api = await connect(dir.file('data'));
    await api.call('POST /api/import', { body: ALL });
    await expect
      .poll(() => api.call('GET /api/import'), { ...PATIENT, interval: 50 })
      .toMatchObject({ import: { state: 'done' } });
    const countWaiting = async () => [
      (await api.call('GET /api/uplink')).uplink?.waiting,
      (await api.call('GET /api/otlp-export')).signals[0]?.waiting,
    ];
    await expect.poll(countWaiting, { ...PATIENT, interval: 50 }).toEqual([0, 0]);

    const id = { sessionId: await team.idOf('s') };
    const { session } = await team.owner.call('GET /api/sessions/{sessionId}', id);
    return { session, spans };
  };
}

it('imported sessions reach the central monitor and the OTLP receiver', async () => {
  const importAndSend = await startLaptop();
  // The export skips what has happened before it was turned on.
  const { session, spans } = await importAndSend(createSession(110, Date.now()));
  expect(session).toMatchObject({ turns: 110, calls: 220, failedCalls: 55 });
  // Each turn has a span, and so have its two calls and its three replies.
  expect(spans).toHaveLength(6 * 110);
});
