// `@aepkit/log-nats/plugin`: lets `aep collector --store` name NATS servers.

import { integer, string } from '@aepkit/config';
import { definePlugin, type LogOptions, type PluginValues } from '@aepkit/plugin';
import { readSecretFile, readTextFile } from '@aepkit/utils/files';

import { SLOTS } from './format.js';
import { openNatsLog } from './open-log.js';
import type { NatsLogOptions } from './options.js';
import { resolveOptions } from './settings.js';

const MB = 1_000_000;

const settings = {
  'nats-creds-file': string({
    path: true,
    help: 'A `.creds` file, with the JWT and seed of a NATS user.',
  }),
  'nats-ca-file': string({
    path: true,
    help: "The authority that signed the NATS servers' certificates.",
  }),
  'nats-cert-file': string({ path: true, help: 'A client certificate for NATS.' }),
  'nats-key-file': string({ path: true, help: 'The key of `nats-cert-file`.' }),
  'nats-replicas': integer({
    default: 0,
    min: 0,
    max: 5,
    help: 'How many servers keep a copy of a new stream. 0 means 3 in a cluster, and otherwise 1.',
  }),
  'nats-max-mb': integer({
    default: 0,
    min: 0,
    unit: 'MB',
    help: 'Size limit for the stream on each server, or 0 for none. The oldest Events are deleted first. It must be at least four times `max-body-bytes`, so 68 MB or more by default.',
  }),
  'nats-window-mb': integer({
    default: 64,
    min: 1,
    max: 4000,
    unit: 'MB',
    help: 'How much of the end of the stream is searched for duplicates. Give all collectors the same.',
  }),
};

async function toOptions(
  options: LogOptions,
  values: PluginValues<typeof settings>,
): Promise<NatsLogOptions> {
  if (values['max-batch'] > SLOTS) {
    throw new RangeError(`with NATS, max-batch can be at most ${SLOTS}`);
  }
  // A batch that fills the stream would delete everyone's Events, and then its own first parts.
  const minMb = Math.ceil((4 * values['max-body-bytes']) / MB);
  const maxMb = values['nats-max-mb'] || Infinity;
  if (maxMb < minMb) {
    throw new RangeError(`nats-max-mb must be at least ${minMb}, or four times max-body-bytes`);
  }
  const readPublic = (file?: string) => file && readTextFile(file);
  const readSecret = async (file?: string) => file && (await readSecretFile(file));
  return {
    ...options,
    credentials: await readSecret(values['nats-creds-file']),
    tls: {
      ca: readPublic(values['nats-ca-file']),
      cert: readPublic(values['nats-cert-file']),
      key: await readSecret(values['nats-key-file']),
    },
    replicas: values['nats-replicas'] || undefined,
    maxBytes: maxMb * MB,
    windowBytes: values['nats-window-mb'] * MB,
  };
}

/** Keeps a collector's Events in NATS JetStream, if `store` starts with `nats://` or `tls://`. */
const natsPlugin = definePlugin({
  name: 'nats',
  settings,
  store: {
    schemes: ['nats', 'tls'],
    check: async (options, values) => void resolveOptions(await toOptions(options, values)),
    async open(options, values) {
      const { maxBytes = Infinity, ...others } = await toOptions(options, values);
      const log = await openNatsLog({ ...others, maxBytes });
      // An ordinary account can neither read nor set it.
      options.onWarning(
        'acknowledged Events only survive a power failure if every NATS server has sync_interval: always, which the collector cannot check',
      );
      return Object.assign(log, { maxBytes });
    },
  },
});

export { natsPlugin as default };
