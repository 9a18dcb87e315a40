import { existsSync } from 'node:fs';
import { access, constants, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';

import { choice, dataSettings, integer, string, type Values } from '@aepkit/config';
import { defineStore, wrapErrors } from '@aepkit/endpoint';
import { createId } from '@aepkit/envelope';
import { type History, HistoryError, openHistory } from '@aepkit/history';
import { defineService, type Log } from '@aepkit/plugin';
import { errorCode, makeFolder, orMissing, readPrivateFile } from '@aepkit/utils/files';

import { historyFile, ownerTokenFile, tokenFile } from './data-folder.js';
import { checkStorage } from './doctor.js';
import { readPositions } from './positions.js';

/** The history of a collector. */
export const HISTORY = defineService<History>('@aepkit/storage/history');
/** The data folder of a collector. It exists, and a plugin can keep its own files there. */
export const DATA_FOLDER = defineService<string>('@aepkit/storage/data-folder');

/**
 * Maximum number of sessions that a consumer gets if it asks for a replay of everything. The latest
 * sessions count.
 */
const REPLAYED_SESSIONS = 100_000;

const settings = {
  ...dataSettings,
  buffer: integer({
    default: 1_000_000,
    min: 1,
    unit: 'Events',
    help: 'How much of each session a client can catch up on after a break.',
  }),
  synchronous: choice({
    values: ['normal', 'full'],
    default: 'normal',
    help: 'Crash that stored Events survive: of the program (`normal`), or of the machine (`full`).',
  }),
  'store-password-file': string({
    help: 'File with the password of that database. Without it, the variable `PGPASSWORD` counts.',
  }),
};

type StoreValues = Values<typeof settings>;

/**
 * Keeps Events in the data folder, or in the PostgreSQL database that the setting `store` names.
 */
export const historyStore = defineStore({
  settings,
  provides: [HISTORY, DATA_FOLDER],
  tokenFiles: ({ data }) => ({ tokens: tokenFile(data), ownerToken: ownerTokenFile(data) }),
  async check(values) {
    await inFolder(values, () => checkFolder(values.data));
    if (values.store !== undefined) await inDatabase(() => checkDatabase(values));
  },
  doctor: (values, context) => checkStorage(values, context),
  async open(values, log) {
    const { id, history } = await inFolder(values, () => openData(values, log));
    if (history.backup !== undefined) {
      log.info(
        { copy: history.backup },
        'the history was upgraded; delete this copy of the old one when you no longer need it',
      );
    }
    return {
      id,
      events: history,
      services: { [HISTORY.name]: history, [DATA_FOLDER.name]: values.data },
      sessions: REPLAYED_SESSIONS,
      positions: () => readPositions(history),
      checkHealth: () => history.sync?.() ?? history.stats(),
      async bytes() {
        const { databaseBytes, walBytes } = await history.stats();
        return databaseBytes + walBytes;
      },
      close: () => history.close(),
    };
  },
});

function inFolder<T>({ data }: StoreValues, step: () => T): T {
  const describe = (error: Error): string =>
    errorCode(error) === 'locked'
      ? 'another collector uses it; stop that one, or name another folder with --data'
      : error.message;
  return wrapErrors('data-unusable', `cannot use the data folder ${data}`, step, describe);
}

function inDatabase<T>(step: () => T): T {
  const describe = (error: Error): string =>
    error instanceof HistoryError
      ? error.message
      : `${error.message}. Check store and store-password-file`;
  return wrapErrors('data-unusable', 'cannot use the database', step, describe);
}

/** Rejects unless this user can write in a folder, or create it. */
async function checkFolder(folder: string): Promise<void> {
  let existing = resolve(folder);
  while (!existsSync(existing) && existing !== dirname(existing)) existing = dirname(existing);
  if (!(await stat(existing)).isDirectory()) {
    throw new Error(`${existing} is not a folder. Name another one with --data`);
  }
  await access(existing, constants.W_OK);
}

/** Checks what needs no connection. */
async function checkDatabase(values: StoreValues): Promise<void> {
  const { checkUrl } = await import('@aepkit/history-postgres');
  checkUrl(values.store ?? '');
  await readPassword(values);
}

async function openData(values: StoreValues, log: Log): Promise<{ id: string; history: History }> {
  const { data, store, buffer } = values;
  makeFolder(data);
  if (store !== undefined) {
    const history = await inDatabase(() => openDatabase(store, values, log));
    return { id: history.id, history };
  }

  const id = await loadEndpointId(data);
  const synchronous = values.synchronous === 'full' ? 'FULL' : 'NORMAL';
  const history = await openHistory({
    path: historyFile(data),
    buffer,
    sessions: REPLAYED_SESSIONS,
    synchronous,
  });
  return { id, history };
}

async function openDatabase(url: string, values: StoreValues, log: Log) {
  const { openPostgresHistory } = await import('@aepkit/history-postgres');
  return await openPostgresHistory({
    url,
    password: await readPassword(values),
    buffer: values.buffer,
    sessions: REPLAYED_SESSIONS,
    onError: (error) =>
      log.error(
        { err: error },
        'the database does not work. The collector tries again each second',
      ),
    onWarning: (message) => log.warn({}, message),
  });
}

async function readPassword({
  'store-password-file': file,
}: StoreValues): Promise<string | undefined> {
  if (file === undefined) return undefined;
  return (await readPrivateFile(file)).replace(/\r?\n$/, '');
}

/**
 * Returns the id of the endpoint with this data folder, a ULID. It is created once and stored, so
 * that other endpoints recognise it.
 */
async function loadEndpointId(folder: string): Promise<string> {
  const file = join(folder, 'endpoint-id');
  const stored = (await orMissing(readFile(file, 'utf8')))?.trim() ?? '';
  if (/^[0-9A-HJKMNP-TV-Z]{26}$/.test(stored)) return stored;
  const id = createId();
  await writeFile(file, `${id}\n`, { mode: 0o600 });
  return id;
}
