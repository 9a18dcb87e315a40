// otel-tui contains the receiver of the OpenTelemetry Collector, and shows what that has decoded.
import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';

import { reservePort, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { buildTurn, startExport } from '../../otlp-export/support.js';

const PROGRAM = process.env.AEPKIT_OTEL_TUI ?? 'otel-tui';

it('a real receiver shows traces and logs, also those from while it was killed', async ({
  skip,
}) => {
  const hasPrograms =
    spawnSync('tmux', ['-V']).status === 0 && spawnSync(PROGRAM, ['-v']).status === 0;
  skip(!hasPrograms, 'needs tmux and otel-tui. Install them, or set AEPKIT_OTEL_TUI');
  await using dir = await tempDir();
  const tmux = async (...words: string[]) =>
    (await promisify(execFile)('tmux', ['-S', dir.file('tmux'), '-f', '/dev/null', ...words]))
      .stdout;
  const port = String(await reservePort());
  const flags = [
    '--host',
    '127.0.0.1',
    '--http',
    port,
    '--grpc',
    '0',
    '--disable-internal-metrics',
  ];
  const url = `http://127.0.0.1:${port}`;
  const probe = () =>
    fetch(url).then(
      ({ status }) => status,
      () => 'down',
    );
  // The pane stays after its program has ended, so that the program can be started in it again.
  await tmux('new-session', '-d', '-x', '220', '-y', '50', PROGRAM, ...flags);
  const kill = async () =>
    process.kill(Number(await tmux('display-message', '-p', '#{pane_pid}')), 'SIGKILL');
  await using _terminal = {
    async [Symbol.asyncDispose]() {
      // The program outlives its terminal. It is gone already if the test has failed early.
      await kill().catch(() => undefined);
      await tmux('kill-server');
    },
  };
  await tmux('set-option', '-g', 'remain-on-exit', 'on');
  await expect.poll(probe).toBe(404);

  await using monitor = await startExport({
    'otlp-export': url,
    'otlp-signals': ['traces', 'logs'],
  });
  const readState = () => monitor.api.call('GET /api/otlp-export');

  await kill();
  await expect.poll(probe).toBe('down');
  await monitor.emit(buildTurn('one'));
  const failing = { waiting: 5, error: expect.any(String) };
  await expect.poll(readState).toMatchObject({ signals: [failing, failing] });
  await tmux('respawn-pane', '-k');

  const done = { waiting: 0, rejected: 0, error: null };
  await expect.poll(readState, { timeout: 90_000 }).toMatchObject({
    signals: [
      { ...done, sent: 3 },
      { ...done, sent: 5 },
    ],
  });
  await expect.poll(() => tmux('capture-pane', '-p')).toContain('invoke_agent a1');
  await tmux('send-keys', 'Tab', 'Tab');
  await expect.poll(() => tmux('capture-pane', '-p')).toContain('"model":"gpt-5"');
});
