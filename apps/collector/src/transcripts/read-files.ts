import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';

import type { Transcript } from '@aepkit/agents/transcripts';
import { replaceFile } from '@aepkit/spool/files';

import { importedFile } from '../data-folder.js';

/** Transcripts that were imported as they are now, so that the next import skips them. It is harmless to lose this list. */
export interface ReadFiles {
  has(file: Transcript): boolean;
  add(file: Transcript): void;
  save(): Promise<void>;
}

/** Reads the list in a data folder, for an import that may be limited to a project. */
export async function loadReadFiles(folder: string, project: string | undefined): Promise<ReadFiles> {
  const path = importedFile(folder);
  const digests = await readFile(path, 'utf8').then((text) => new Set(JSON.parse(text) as string[])).catch(() => new Set<string>());
  return {
    has: (file) => digests.has(digestOf(file, undefined)) || digests.has(digestOf(file, project)),
    add: (file) => void digests.add(digestOf(file, project)),
    save: () => replaceFile(path, JSON.stringify([...digests])),
  };
}

/** The path names a project and a session, and must not outlast their deletion. */
function digestOf({ path, bytes, modifiedAt }: Transcript, project: string | undefined): string {
  return hash('sha256', JSON.stringify([path, bytes, modifiedAt, project]), 'base64url');
}
