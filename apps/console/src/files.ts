// Entry for Node. The collector serves the built page with it, and `aep` exports sessions.
import { fileURLToPath } from 'node:url';

import type { Client } from '@aepkit/api/client';

/**
 * Returns the folder with the files of the page: `index.html`, `nested.html` for the address of a
 * session, and the `assets` that they load.
 */
export function consoleFolder(): string {
  // This file runs from dist, and Vite builds the page into dist/page.
  return fileURLToPath(new URL('../dist/page/', import.meta.url));
}

/**
 * Returns a session as one HTML document: its conversation, changes and calls. The document has no
 * script and loads nothing, so it opens without a collector. Rejects with ApiError.
 *
 * @param selection `turn` is the number of the only turn. Default: all turns
 */
export async function renderSessionHtml(
  client: Pick<Client, 'call'>,
  selection: { readonly sessionId: number; readonly turn?: number | undefined },
): Promise<string> {
  // Vite builds this module from export/document.tsx, with the libraries of the page.
  const url = new URL('../dist/export/document.mjs', import.meta.url).href;
  const { renderDocument } = (await import(url)) as { renderDocument: typeof renderSessionHtml };
  return renderDocument(client, selection);
}
