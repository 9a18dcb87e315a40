// The copies of a history that upgrades, restores and repairs leave beside it.
import { readdirSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

export function listCopies(path: string, kind = /^(?:v\d+|replaced)\.bak/): readonly string[] {
  const folder = dirname(path);
  const prefix = `${basename(path)}.`;
  return readdirSync(folder)
    .filter((name) => name.startsWith(prefix) && kind.test(name.slice(prefix.length)))
    .map((name) => join(folder, name));
}

/** Spares renamed copies, and a replaced history, which may alone have a pinned session. */
export function deleteUpgradeCopies(path: string, before: number): void {
  for (const copy of listCopies(path, /^v\d+\.bak(?:-\d+)?$/)) {
    if (statSync(copy).mtimeMs < before) rmSync(copy, { force: true });
  }
}
