// `@aepkit/binding-mqtt/plugin`: mounts the binding in a relay or a collector.

import { type EndpointValues, integer } from '@aepkit/config';
import { definePlugin } from '@aepkit/plugin';
import { readRegularTextFile } from '@aepkit/utils/files';

import { DEFAULT_PORT, type MqttOptions, type MqttServer, serveMqtt } from './server.js';

/** Accepts and delivers Events over MQTT 3.1.1. */
const mqttPlugin = definePlugin({
  name: 'mqtt',
  settings: {
    'mqtt-port': integer({
      default: DEFAULT_PORT,
      max: 65_535,
      help: 'MQTT port, or 0 for any free one. Listens on loopback only unless `tls-cert` is set.',
    }),
  },
  setup(host, values) {
    let server: MqttServer | undefined;
    return {
      async start(url) {
        const tls = readTls(values);
        server = await serveMqtt(host.backend, { port: values['mqtt-port'], tls });
        const address = new URL(server.url);
        if (tls !== undefined) address.hostname = new URL(values['public-url'][0] ?? url).hostname;
        host.advertise('mqtt', address.href);
      },
      close: () => server?.close(),
    };
  },
});

// The `plugins` setting loads the default export of a package's `./plugin` entry.
export { mqttPlugin as default };

function readTls(values: EndpointValues): MqttOptions['tls'] {
  const { host, 'tls-cert': cert, 'tls-key': key } = values;
  if (cert === undefined || key === undefined) return undefined;
  return { host, cert: readRegularTextFile(cert), key: readRegularTextFile(key) };
}
