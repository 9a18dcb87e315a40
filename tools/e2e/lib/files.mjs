import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** Writes a text and a line break, and creates the folder if needed. */
export function write(file, text) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${text}\n`);
}

/** Writes a value as JSON. */
export const writeJson = (file, value) => write(file, JSON.stringify(value, null, 2));

/** Returns the value in a JSON file. */
export const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'));
