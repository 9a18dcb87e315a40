import type { Session } from '@aepkit/model/api';

import { api } from '../../data/source.js';

export async function fetchMarkdown({ sessionId }: Session): Promise<string> {
  const { markdown } = await api.call('GET /api/sessions/{sessionId}/markdown', { sessionId });
  return markdown ?? '';
}

export async function exportAsHtml({ sessionId }: Session): Promise<void> {
  const { renderDocument } = await import('../../export/document.js');
  const { name, html } = await renderDocument(api, { sessionId });
  download(`${name.replace(/[^\p{L}\p{N}]+/gu, '-')}.html`, 'text/html', html);
}

export async function exportAsMarkdown(sessions: readonly Session[]): Promise<void> {
  const documents: string[] = [];
  for (const session of sessions) documents.push(await fetchMarkdown(session));
  download('sessions.md', 'text/markdown', documents.join('\n\n---\n\n'));
}

function download(name: string, type: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  URL.revokeObjectURL(href);
}
