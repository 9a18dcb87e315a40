// What the collector on files is compared with. Each peer stores its Events in the given folder.
import { fork, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { CONTENT_TYPES, encodeLogs, toLogRecord } from '@aepkit/monitor-plugins/otlp';
import { reservePort } from '@aepkit/testkit';

import { createHome, onExit, readCpu } from './program.mjs';

export const hasOtelcol = Boolean(process.env.OTELCOL);
export const hasJq = spawnSync('jq', ['--version']).status === 0;

function manage(child) {
  onExit(() => child.kill('SIGKILL'));
  return { pid: child.pid, stop: () => Promise.all([once(child, 'exit'), child.kill()]) };
}

export async function startBareNode(folder) {
  const child = fork(join(import.meta.dirname, 'bare-server.mjs'), [folder]);
  const [port] = await once(child, 'message');
  return { ...manage(child), port, used: () => readCpu(child) };
}

/** Starts the OpenTelemetry Collector, which receives and writes `json` or `protobuf`. */
export async function startOtelcol(folder, encoding) {
  const port = await reservePort();
  const format = encoding === 'json' ? 'json' : 'proto';
  const config = {
    receivers: { otlp: { protocols: { http: { endpoint: `127.0.0.1:${port}` } } } },
    // With `rotation` and no batch processor, it writes before it answers, as we do.
    exporters: { file: { path: join(folder, 'events'), format, rotation: { max_megabytes: 100 } } },
    service: {
      pipelines: { logs: { receivers: ['otlp'], exporters: ['file'] } },
      telemetry: { metrics: { level: 'none' } },
    },
  };
  const configFile = join(createHome(), 'config.yaml');
  writeFileSync(configFile, JSON.stringify(config));
  const child = spawn(process.env.OTELCOL, ['--config', configFile], {
    // These save it 10 to 34% of its processor time.
    env: { GOGC: '400', GOMAXPROCS: '1' },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const program = manage(child);
  await new Promise((resolve, reject) => {
    let output = '';
    child.stderr.on('data', (chunk) => {
      output += chunk;
      if (output.includes('Everything is ready')) resolve();
    });
    child.on('close', () => reject(new Error(`OTELCOL has ended: ${output}`)));
  });

  return {
    ...program,
    port,
    toPost(_session, lines) {
      const records = lines.map((line) => toLogRecord(JSON.parse(line), { maxCapture: 'full' }));
      return {
        path: '/v1/logs',
        type: CONTENT_TYPES[encoding],
        body: encodeLogs(records, encoding),
      };
    },
  };
}
