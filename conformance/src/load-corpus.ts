import { readdirSync, readFileSync } from 'node:fs';

import { type Area, AREAS, type CorpusCase } from './case.js';

/** A file of the corpus. */
export interface CorpusFile {
  readonly area: Area;
  /** For example `envelope/time.json`. */
  readonly path: string;
  readonly cases: readonly unknown[];
}

/** Folder with the corpus of this package. */
export const CORPUS_FOLDER: URL = new URL('../corpus/', import.meta.url);

/** Reads all files of a corpus. Throws if a folder is not an area. */
export function readCorpus(folder: URL = CORPUS_FOLDER): readonly CorpusFile[] {
  return readdirSync(folder)
    .sort()
    .flatMap((area) => {
      if (!isArea(area)) throw new Error(`${area} is not an area of the corpus`);
      const inside = new URL(`${area}/`, folder);
      return readdirSync(inside)
        .sort()
        .map((name) => {
          const cases: unknown = JSON.parse(readFileSync(new URL(name, inside), 'utf8'));
          if (!Array.isArray(cases)) throw new Error(`${area}/${name} must be a list of cases`);
          return { area, path: `${area}/${name}`, cases };
        });
    });
}

/** Returns all cases of a corpus. `checkCorpus` checks their structure. */
export function loadCorpus(folder: URL = CORPUS_FOLDER): readonly CorpusCase[] {
  return readCorpus(folder).flatMap(({ area, cases }) =>
    cases.map((item) => ({ area, case: item }) as CorpusCase),
  );
}

function isArea(name: string): name is Area {
  return (AREAS as readonly string[]).includes(name);
}
