import { choice, integer, string, type Values } from '@aepkit/config';
import { defineStore, type OpenStore, SILENT_LOG, wrapErrors } from '@aepkit/endpoint';
import { createId } from '@aepkit/envelope';
import { memoryLog } from '@aepkit/hub';
import type { Log } from '@aepkit/plugin';
import { ReplayBuffer } from '@aepkit/replay-buffer';

import { isUrl, prepareLog } from './provided-log.js';

const settings = {
  store: string({
    help: 'Keeps Events across restarts: in a folder, or at a URL that several relays can share, such as `postgres://aepkit@db.example/aepkit`. Plugins add schemes, such as `nats://`. Without it, they stay in memory.',
  }),
  'store-password-file': string({
    help: 'File containing the password for a `store` URL. PostgreSQL falls back to `PGPASSWORD`.',
  }),
  'store-days': integer({
    default: 7,
    min: 1,
    max: 36_500,
    unit: 'days',
    help: 'How long a `store` with a URL keeps Events.',
  }),
  'store-mb': integer({
    default: 512,
    min: 1,
    unit: 'MB',
    help: 'Size limit for a folder store. The oldest files are deleted first.',
  }),
  synchronous: choice({
    values: ['normal', 'full'],
    default: 'normal',
    help: 'Durability: `normal` survives a process crash, `full` a power failure.',
  }),
  buffer: integer({
    default: 10_000,
    min: 1,
    unit: 'Events',
    help: 'How far back a reconnecting client can resume in each session.',
  }),
  'buffer-bytes': integer({
    default: 268_435_456,
    min: 1_048_576,
    max: 1_099_511_627_776,
    unit: 'bytes',
    help: 'Total memory for buffered Events.',
  }),
  sessions: integer({
    default: 1000,
    min: 1,
    max: 10_000_000,
    help: 'Maximum number of sessions without `--store`. The least recently active is evicted first.',
  }),
  'owner-token': string({
    env: 'AEP_OWNER_TOKEN_FILE',
    help: 'Where to write the owner token, which is regenerated at each start and lets you send commands to agents.',
  }),
};

type StoreValues = Values<typeof settings>;

/** Keeps Events in memory, in a folder, or in the log of a plugin. */
export const relayStore = defineStore({
  settings,
  tokenFiles: (values) => ({ ownerToken: values['owner-token'] }),
  async check(values, plugins) {
    const { store } = values;
    if (store === undefined || !isUrl(store)) return;
    await withStoreErrors(async () =>
      (await prepareLog(store, values, plugins, SILENT_LOG)).check(),
    );
  },
  open(values, log, plugins) {
    const { store } = values;
    if (store === undefined) {
      return {
        id: createId(),
        events: memoryLog(
          new ReplayBuffer({ ...toBufferOptions(values), sessions: values.sessions }),
        ),
      };
    }
    if (!isUrl(store)) return withStoreErrors(() => openFolder(store, values, log));
    return withStoreErrors(async () => (await prepareLog(store, values, plugins, log)).open());
  },
});

function withStoreErrors<T>(step: () => T): T {
  return wrapErrors('data-unusable', 'cannot use the store', step);
}

function toBufferOptions({ buffer, 'buffer-bytes': bytes }: StoreValues) {
  // By default the buffer copies each text, because a slice of a batch would keep the whole batch
  // in memory. Our bindings decode each Event separately.
  return { perSession: buffer, bytes, copy: false };
}

async function openFolder(path: string, values: StoreValues, log: Log): Promise<OpenStore> {
  const { openFileLog } = await import('@aepkit/log-jsonl');
  const events = await openFileLog({
    ...toBufferOptions(values),
    ...(values.synchronous === 'full' && { fsync: 'always' }),
    path,
    maxBytes: values['store-mb'] * 1_000_000,
    onError: (err) => log.error({ err }, 'a file operation in the store failed'),
  });
  const bytes = () => Promise.resolve(events.bytes());
  return { id: createId(), events, bytes, close: () => events.close() };
}
