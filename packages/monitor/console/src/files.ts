// The Node entry point, used by the monitor to serve the page and by `aep` to export sessions.
import { fileURLToPath } from 'node:url';

import type { Client } from '@aepkit/model/api/client';

/**
 * Returns the folder that contains the built page: `index.html`, `nested.html` for session URLs,
 * and their `assets`.
 */
export function consoleFolder(): string {
  // This file runs from dist, and Vite builds the page into dist/page.
  return fileURLToPath(new URL('../dist/page/', import.meta.url));
}

/**
 * Renders a session's conversation, changes and calls as a standalone HTML document. It has no
 * scripts or external resources, so it opens without a monitor.
 *
 * @param selection set `turn` to export a single turn instead of the whole session
 * @throws ApiError if the session can't be loaded
 */
export async function renderSessionHtml(
  client: Pick<Client, 'call'>,
  selection: { readonly sessionId: number; readonly turn?: number | undefined },
): Promise<string> {
  // Vite bundles this module from export/document.tsx, along with its dependencies.
  const url = new URL('../dist/export/document.mjs', import.meta.url).href;
  const { renderDocument } = (await import(url)) as {
    renderDocument: (...args: Parameters<typeof renderSessionHtml>) => Promise<{ html: string }>;
  };
  return (await renderDocument(client, selection)).html;
}
