// A replica that's made with `createServer`. It takes the same variables as `aep collector`.
import { openPostgresLog } from '@aepkit/log-postgres';
import { createServer } from '@aepkit/server';

const { AEP_STORE: url, AEP_TOKEN: token, AEP_PORT: port } = process.env;
const log = await openPostgresLog({ url });
const events = process.argv.includes('--no-cursor') ? { ...log, cursor: undefined } : log;
const aep = createServer({ token, events });
console.log(`ready at ${await aep.listen(Number(port))}`);
process.once('SIGTERM', () => aep.close().then(log.close));
