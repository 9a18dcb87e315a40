import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

import { createClient } from '@aepkit/model/api/client';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { decodeTraces } from '@aepkit/monitor-plugins/otlp';
import { launchNode, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { asOwner, launchMonitor } from '../../monitor/support.js';

const SECRET = 'kumquat';

it('shows a run of the AI SDK that knows only the address of the monitor', async () => {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const monitor = await startMonitor({
    port: 0,
    'local-read': 'metadata',
    data: dir.path,
    spool: 'off',
    capture: 'redacted',
  });
  onTestFinished(() => monitor.close());

  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: monitor.url, OTEL_SERVICE_NAME: 'live-bot' };
  const script = fileURLToPath(new URL('../../fixtures/ai-sdk-agent.mjs', import.meta.url));
  expect(await launchNode(script, { env }).exit).toMatchObject({ code: 0, stderr: '' });

  const token = (await asOwner(monitor)).authorization.slice('Bearer '.length);
  const api = createClient({ url: monitor.url, token });
  await expect
    .poll(async () => (await api.call('GET /api/sessions')).sessions)
    .toMatchObject([
      {
        agent: 'live-bot',
        state: 'ended',
        sender: 'anonymous',
        calls: 1,
        inputTokens: 200,
        outputTokens: 20,
        turn: { prompt: 'Count the stock.', answer: 'There are 12 boxes.' },
      },
    ]);
});

it('[E-127, G-031, G-032] exports hook calls without their text, also after kill -9 with a batch in flight', async () => {
  const bodies = { all: [] as Buffer[], traces: [] as Buffer[] };
  let isAnswering = false;
  const receiver = createServer((request, response) => {
    void buffer(request).then((body) => {
      bodies.all.push(body);
      if (!isAnswering) return;
      if (request.url === '/v1/traces') bodies.traces.push(body);
      response.end();
    });
  });
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => receiver.close().closeAllConnections());
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
  const flags = { data: dir.path, spool: 'off', 'otlp-export': url };
  const first = await launchMonitor({ ...flags, 'otlp-signals': 'traces,logs' });

  const tool = { tool_name: 'Bash', tool_use_id: 'c1', tool_input: { command: SECRET } };
  for (const [name, members] of [
    ['SessionStart', { cwd: `/${SECRET}`, session_title: SECRET }],
    ['UserPromptSubmit', { prompt: SECRET }],
    ['PreToolUse', tool],
    ['PermissionRequest', tool],
    ['PostToolUse', { ...tool, tool_response: SECRET }],
    ['PostToolUseFailure', { ...tool, tool_use_id: 'c2', error: SECRET }],
    ['Notification', { notification_type: 'idle_prompt', message: SECRET }],
    ['Stop', { last_assistant_message: SECRET }],
    ['UserPromptSubmit', { prompt: `${SECRET} again` }],
    ['StopFailure', { error: 'unknown', error_details: SECRET }],
  ] as const) {
    const body = JSON.stringify({ session_id: 'hooked', hook_event_name: name, ...members });
    const headers = { 'content-type': 'application/json', ...(await asOwner(flags)) };
    await fetch(`${first.url}/hooks/claude-code`, { method: 'POST', body, headers });
  }
  await expect.poll(() => bodies.all).toHaveLength(2);
  await first.process.stop('SIGKILL');

  isAnswering = true;
  const second = await startMonitor({
    ...flags,
    port: 0,
    'local-read': 'metadata',
    'otlp-signals': ['traces', 'logs'],
  });
  // It sends what is left before it closes.
  await second.close();
  const spans = bodies.traces.flatMap((body) => decodeTraces(body, 'protobuf').spans);
  expect(spans.map(({ name }) => name)).toEqual(
    expect.arrayContaining(['invoke_agent claude-code', 'execute_tool Bash', 'wait permission']),
  );
  expect(Buffer.concat(bodies.all).includes('dev.aep.run.failed')).toBe(true);
  expect(Buffer.concat(bodies.all).includes(SECRET)).toBe(false);
});
