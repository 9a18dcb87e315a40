import { lstat, readdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/** Maximum size of the JSON files of one session in bytes. They are parsed whole. */
const MAX_DOCUMENT_BYTES = 67_108_864;

/** Returns the rows of a query. The agent may write to its database meanwhile. Throws an error like those of the file system. */
export async function* rowsOf(path: string, query: string, ...values: readonly string[]): AsyncGenerator<Readonly<Record<string, unknown>>> {
  try {
    const { DatabaseSync } = await import('node:sqlite');
    const database = new DatabaseSync(path, { readOnly: true });
    try {
      yield* database.prepare(query).iterate(...values);
    } finally {
      database.close();
    }
  } catch (error) {
    throw unreadable(path, error);
  }
}

/** Returns the JSON files in the folder of a transcript, parsed. Links are not followed. Rejects with an error like those of the file system. */
export async function documentsBeside(path: string): Promise<readonly unknown[]> {
  try {
    const documents: unknown[] = [];
    let bytes = 0;
    for (const name of (await readdir(dirname(path))).filter((name) => name.endsWith('.json')).sort()) {
      const file = join(dirname(path), name);
      const stats = await lstat(file);
      bytes += stats.size;
      if (bytes > MAX_DOCUMENT_BYTES) throw new RangeError(`the session has more than ${MAX_DOCUMENT_BYTES} bytes`);
      if (stats.isFile()) documents.push(JSON.parse(await readFile(file, 'utf8')));
    }
    return documents;
  } catch (error) {
    throw unreadable(path, error);
  }
}

function unreadable(path: string, cause: unknown): NodeJS.ErrnoException {
  return Object.assign(new Error(`cannot read ${path}`, { cause }), { code: 'EIO', errno: -5, path });
}
