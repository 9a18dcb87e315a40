// Runs where the package is installed alone: see tools/packaging/README.md.
import { startMonitor } from '@aepkit/monitor-plugins/monitor';

export const expected = 200;

export async function run() {
  const monitor = await startMonitor({ port: 0, data: './history' });
  const { status } = await fetch(`${monitor.url}/healthz`);
  await monitor.close();
  return status;
}
