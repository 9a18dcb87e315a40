// Each of these skips tests if a server is missing. In CI, they run anyway, so that they fail.
import { hasCurrentNats, hasNats } from './nats.js';
import { hasPostgres } from './postgres.js';
import { skipUnless } from './system.js';

const IS_CI = Boolean(process.env.CI);
const INSTALL_NATS =
  'Run go install github.com/nats-io/nats-server/v2@latest, and put ~/go/bin first on the PATH';

export function needsPostgres(): void {
  skipUnless(hasPostgres || IS_CI, 'needs PostgreSQL. On Debian: apt-get install postgresql');
}

export function needsNats(): void {
  skipUnless(hasNats || IS_CI, `needs nats-server. ${INSTALL_NATS}`);
}

export function needsNatsCluster(): void {
  skipUnless(hasCurrentNats || IS_CI, `needs nats-server 2.10.27 or later. ${INSTALL_NATS}`);
}
