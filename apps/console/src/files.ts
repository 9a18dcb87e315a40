// Entry for Node. The collector uses it to serve the built page.
import { fileURLToPath } from 'node:url';

/**
 * Returns the folder with the files of the page: `index.html`, `nested.html` for the address of a
 * session, and the `assets` that they load.
 */
export function consoleFolder(): string {
  // This file runs from dist, and Vite builds the page into dist/page.
  return fileURLToPath(new URL('../dist/page/', import.meta.url));
}
