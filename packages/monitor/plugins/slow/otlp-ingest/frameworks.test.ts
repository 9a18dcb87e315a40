// The frameworks take 300 MB, so they are installed for this test and not in the workspace.
import { execFile } from 'node:child_process';
import { cp } from 'node:fs/promises';
import { promisify } from 'node:util';

import { launchNode, type TempDir, tempDir } from '@aepkit/testkit';
import { REAL_HOME_ENV } from '@aepkit/testkit/home';
import { beforeAll, expect, it } from 'vitest';

import { startIngest, summarize } from '../../test/otlp-ingest/support.js';

const PACKAGES = [
  '@traceloop/node-server-sdk@0.27.0',
  '@strands-agents/sdk@1.19.0',
  // Their peers.
  '@modelcontextprotocol/sdk@1.32.3',
  '@opentelemetry/api@1.9.1',
  '@opentelemetry/exporter-metrics-otlp-http@0.219.0',
  '@opentelemetry/exporter-trace-otlp-http@0.219.0',
  '@opentelemetry/resources@2.12.2',
  '@opentelemetry/sdk-metrics@2.12.2',
  '@opentelemetry/sdk-trace-base@2.12.2',
  '@opentelemetry/sdk-trace-node@2.12.2',
  'openai@6.49.0',
  'zod@4.6.7',
];

let dir: TempDir;

beforeAll(async () => {
  dir = await tempDir();
  await cp(new URL('./frameworks', import.meta.url), dir.path, { recursive: true });
  const flags = ['--ignore-scripts', '--legacy-peer-deps', '--no-audit', '--prefer-offline'];
  await promisify(execFile)('npm', ['install', '--prefix', '.', ...flags, ...PACKAGES], {
    cwd: dir.path,
    env: REAL_HOME_ENV,
    shell: process.platform === 'win32',
  });
  return dir.remove;
}, 600_000);

it.each([
  ['openllmetry.mjs', { TRACELOOP_TELEMETRY: 'false' }],
  ['strands.mjs', {}],
  ['strands.mjs', { OTEL_SEMCONV_STABILITY_OPT_IN: 'gen_ai_latest_experimental' }],
])('the turn of %s with %j arrives complete', async (program, more) => {
  await using monitor = await startIngest();
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: monitor.url, OTEL_SERVICE_NAME: 'bot', ...more };
  expect(await launchNode(dir.file(program), { env }).exit).toMatchObject({ code: 0, stderr: '' });

  await expect
    .poll(() => summarize(monitor, 'bot'))
    .toMatchObject([
      {
        session: 'chat-1',
        prompts: ['Is it cold?'],
        outcomes: ['completed'],
        answers: ['Yes, it is cold.'],
        input: 300,
        output: 30,
      },
    ]);
  const payloadOf = async (type: string) => JSON.stringify((await monitor.waitForEvent(type)).data);
  expect(await payloadOf('tool.requested')).toContain('{"city":"Oslo"}');
  expect(await payloadOf('tool.completed')).toContain('minus two in Oslo');
  expect(monitor.host.ignored.list()).toEqual([]);
});
