import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';

import type { Transcript } from '@aepkit/agents/transcripts';
import { replaceFile } from '@aepkit/spool/files';

import { importedFile } from '../data-folder.js';

/** Transcripts that were imported as they are now, so that the next import skips them. It is harmless to lose this list. */
export class ReadFiles {
  readonly #path: string;
  readonly #digests: Set<string>;

  private constructor(path: string, digests: Set<string>) {
    this.#path = path;
    this.#digests = digests;
  }

  /** @param folder data folder of the collector */
  static async load(folder: string): Promise<ReadFiles> {
    const path = importedFile(folder);
    const digests = await readFile(path, 'utf8').then((text) => new Set(JSON.parse(text) as string[])).catch(() => new Set<string>());
    return new ReadFiles(path, digests);
  }

  /** @param project folder to which the import is limited */
  has(file: Transcript, project: string | undefined): boolean {
    return this.#digests.has(digestOf(file, undefined)) || this.#digests.has(digestOf(file, project));
  }

  add(file: Transcript, project: string | undefined): void {
    this.#digests.add(digestOf(file, project));
  }

  async save(): Promise<void> {
    await replaceFile(this.#path, JSON.stringify([...this.#digests]));
  }
}

/** The path names a project and a session, and must not outlast their deletion. */
function digestOf({ path, bytes, modifiedAt }: Transcript, project: string | undefined): string {
  return hash('sha256', JSON.stringify([path, bytes, modifiedAt, project]), 'base64url');
}
