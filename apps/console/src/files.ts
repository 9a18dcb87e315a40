// Entry for Node. The collector uses it to serve the built page.
import { fileURLToPath } from 'node:url';

/** Returns the folder with the files of the page: `index.html`, and `assets` that it loads from `/assets/`. */
export function consoleFolder(): string {
  return fileURLToPath(new URL('./page/', import.meta.url));
}
