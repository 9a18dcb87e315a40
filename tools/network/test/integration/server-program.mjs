// A replica that's made with `createServer`. It takes the same variables as `aep collector`.
import { openPostgresLog } from '@aepkit/log-postgres';
import { createServer } from '@aepkit/server';

const { AEP_STORE: url, AEP_TOKEN: token, AEP_PORT: port } = process.env;
const log = await openPostgresLog({ url });
const aep = createServer({ token, events: log });
if (process.argv.includes('--no-cursor')) {
  // Every log has cursors, so hide them from consumers, as another implementation would.
  const connect = aep.hub.connect.bind(aep.hub);
  aep.hub.connect = (options) => {
    const connection = connect(options);
    const subscribe = connection.subscribe.bind(connection);
    connection.subscribe = (request) => subscribe({ ...request, cursor: undefined });
    return connection;
  };
  const info = aep.hub.info();
  aep.hub.info = () => ({ ...info, capabilities: { ...info.capabilities, experimental: {} } });
}
console.log(`ready at ${await aep.listen(Number(port))}`);
process.once('SIGTERM', () => aep.close().then(log.close));
