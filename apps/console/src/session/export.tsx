// Takes a session elsewhere: to the clipboard, or into a file.
import type { Session } from '@aepkit/api';

import { api } from '../api.js';
import { CopyButton, download } from '../controls.js';
import { useAction } from '../load.js';

async function fetchMarkdown({ sessionId }: Session): Promise<string> {
  const { markdown } = await api.call('GET /api/sessions/{sessionId}/markdown', { sessionId });
  return markdown ?? '';
}

async function renderHtml({ sessionId }: Session): Promise<string> {
  const { renderDocument } = await import('../export/document.js');
  return renderDocument(api, { sessionId });
}

const FORMATS = {
  Markdown: { extension: 'md', type: 'text/markdown', create: fetchMarkdown },
  HTML: { extension: 'html', type: 'text/html', create: renderHtml },
};

/** Copies the conversation. */
export function CopyMarkdown({ session }: { session: Session }) {
  return <CopyButton text={() => fetchMarkdown(session)} label="Copy as Markdown" />;
}

/** Saves the session as a file. */
export function SaveAs({ session, format }: { session: Session; format: keyof typeof FORMATS }) {
  const { run, isBusy, alert } = useAction();
  const save = async (): Promise<void> => {
    const { extension, type, create } = FORMATS[format];
    const name = session.name.replace(/[^\p{L}\p{N}]+/gu, '-');
    download(`${name}.${extension}`, type, [await create(session)]);
  };
  return (
    <>
      <button class="text-btn" onClick={() => run(save)}>
        {isBusy ? 'Saving …' : `Save as ${format}`}
      </button>
      {alert}
    </>
  );
}
