import { serveMqtt } from '@aepkit/binding-mqtt';
import { connect as connectMqtt } from '@aepkit/binding-mqtt/client';
import { connect as connectWeida } from '@aepkit/binding-weida/client';
import { openNatsLog } from '@aepkit/log-nats';
import { openPostgresLog } from '@aepkit/log-postgres';
import { expect, it } from 'vitest';

it.each<[string, string, (options: object) => unknown]>([
  ['serveMqtt', 'ssl', (options) => serveMqtt({} as never, options)],
  ['the MQTT client', 'filter', (options) => connectMqtt('mqtt://127.0.0.1:1', options)],
  ['the weida client', 'filter', (options) => connectWeida('weida+inproc://none', options)],
  ['openNatsLog', 'maxAge', (options) => openNatsLog({ url: 'nats://127.0.0.1:1', ...options })],
  [
    'openPostgresLog',
    'maxBytes',
    (options) => openPostgresLog({ url: 'postgres://127.0.0.1:1', ...options }),
  ],
])('%s refuses the unknown option %s', async (_, name, call) => {
  await expect(async () => await call({ [name]: true })).rejects.toThrow(
    `unknown option "${name}"`,
  );
});
