import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';

import { type Transcript } from '@aepkit/agents/transcripts';
import { importedFile } from '@aepkit/storage/data-folder';
import { replaceFile } from '@aepkit/utils/files';

/** Raise this when readers find more in the same files. All files then count as new. */
const READER_VERSION = 2;

/**
 * Transcripts that were imported as they are now, so that the next import skips them. It is
 * harmless to lose this list.
 */
export type ImportedFiles = Awaited<ReturnType<typeof loadImportedFiles>>;

/**
 * Reads {@link ImportedFiles} from a data folder. An entry made with a `project` counts only for
 * that project. An entry made without one counts for all.
 */
export async function loadImportedFiles(folder: string, project: string | undefined) {
  const path = importedFile(folder);
  const digests = await readFile(path, 'utf8')
    .then((text) => new Set(JSON.parse(text) as string[]))
    .catch(() => new Set<string>());
  const hashSession = (session: string): string =>
    hash('sha256', JSON.stringify([session, project]), 'base64url');
  return {
    /**
     * Sessions of the project. They are stored because the next import may skip the file of a
     * session, and still read the file of its subagent.
     */
    sessions: {
      has: (session: string) => digests.has(hashSession(session)),
      add: (session: string): void => {
        digests.add(hashSession(session));
      },
    },
    has: (file: Transcript) =>
      digests.has(hashFile(file, undefined)) || digests.has(hashFile(file, project)),
    add: (file: Transcript): void => {
      digests.add(hashFile(file, project));
    },
    save: () => replaceFile(path, JSON.stringify([...digests])),
  };
}

/**
 * The list stores only digests, because a path reveals a project and a session. Those names must
 * not remain after the session is deleted.
 */
function hashFile({ path, bytes, modifiedAt }: Transcript, project: string | undefined): string {
  return hash(
    'sha256',
    JSON.stringify([path, bytes, modifiedAt, project, READER_VERSION]),
    'base64url',
  );
}

/**
 * Returns the entry in {@link ImportedFiles} for a file that no longer counts as new, but is read
 * again.
 * - `recent`: the file was read before it was quiet.
 * - `orphan`: the file belongs to a subagent whose session is unknown. Claude Code 2.0 leaves such
 *   files each time it starts and gets no prompt.
 */
export function toReadAgain(file: Transcript, reason: 'recent' | 'orphan'): Transcript {
  return { ...file, path: `${reason} ${file.path}` };
}
