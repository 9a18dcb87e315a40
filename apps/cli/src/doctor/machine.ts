import { constants, existsSync } from 'node:fs';
import { access, readdir, stat, statfs } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';

import { historyFile } from '@aepkit/collector/data-folder';
import type { CollectorValues } from '@aepkit/config';
import { dataFolder } from '@aepkit/config/folders';

import { SETTINGS_FILE } from '../endpoint.js';
import { proxyVariable } from '../proxy.js';
import { type Finding, ok, problem, warning } from './finding.js';

const MB = 1_000_000;
/** Less free space than this above the limit of the collector is worth a warning, in MB. */
const SPARE_MB = 1000;
/** File systems on which SQLite is not safe, by their number on Linux. */
const REMOTE_FILE_SYSTEMS = new Map([[0x6969, 'NFS'], [0xff534d42, 'SMB'], [0xfe534d42, 'SMB'], [0x01021997, '9P']]);

/** Checks that the data folder is writable, local and private, and that its disk has room. */
export async function* checkDisk({ data, 'min-free-mb': minFreeMb }: CollectorValues): AsyncGenerator<Finding> {
  let folder = resolve(data);
  while (!existsSync(folder) && folder !== dirname(folder)) folder = dirname(folder);
  const move = `Set data in ${SETTINGS_FILE} to a folder of yours on a local disk.`;
  const isWritable = (await stat(folder)).isDirectory() && (await access(folder, constants.W_OK).then(() => true, () => false));
  if (!isWritable) yield problem(`you cannot create files in ${folder}`, move);

  const { bavail, bsize, type } = await statfs(folder);
  const freeMb = Math.floor((bavail * bsize) / MB);
  const room = `${freeMb.toLocaleString('en')} MB are free for ${data}`;
  const remedy = 'Free some space. To delete old sessions, run: aep delete --before 90d';
  if (freeMb < minFreeMb) yield problem(`${room}. The collector stores nothing below ${minFreeMb.toLocaleString('en')} MB (min-free-mb)`, remedy);
  else yield freeMb < minFreeMb + SPARE_MB ? warning(`only ${room}`, remedy) : ok(room);

  const remote = REMOTE_FILE_SYSTEMS.get(type);
  if (remote !== undefined) yield warning(`${folder} is on a network drive (${remote}), which can damage the history`, move);
  const history = await stat(historyFile(data)).catch(() => undefined);
  const isOpen = history !== undefined && (history.mode & 0o044) !== 0 && ((await stat(folder)).mode & 0o011) !== 0;
  if (isOpen && process.platform !== 'win32') yield problem('other users can read the history', `Run: chmod 700 ${data}`);
}

/** Checks the proxy of the environment. Its address can contain a password, so it is not shown. */
export function* checkProxy(): Generator<Finding> {
  const variable = proxyVariable();
  const isUsed = process.env.NODE_USE_ENV_PROXY === '1' || process.env.NODE_OPTIONS?.includes('--use-env-proxy') === true;
  if (variable === undefined) yield ok('none is set');
  else if (isUsed) yield ok(`${variable} is set. Requests to this machine do not use it`);
  else yield warning(`${variable} is set, but Node.js ignores it`, 'If aepkit cannot reach other machines, set NODE_USE_ENV_PROXY=1.');
}

/** Finds histories that aepkit no longer uses. */
export async function* checkLeftovers({ data }: CollectorValues): AsyncGenerator<Finding> {
  const copies = (await readdir(data).catch(() => [])).map((name) => join(data, name)).filter((path) => path.startsWith(historyFile(data)) && /\.bak(?:-\d+)?$/.test(path));
  const unused = resolve(data) !== dataFolder() && existsSync(historyFile(dataFolder())) ? [historyFile(dataFolder())] : [];
  for (const path of [...copies, ...unused]) {
    yield warning(`${path} is a history of ${Math.ceil((await stat(path)).size / MB)} MB that your collector does not use`, 'Delete it if you no longer need it.');
  }
  if (copies.length + unused.length === 0) yield ok('none');
}
