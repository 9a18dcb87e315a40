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
  const areas = readdirSync(folder).sort();
  return areas.flatMap((area) => readArea(folder, area));
}

function readArea(corpus: URL, area: string): CorpusFile[] {
  if (!isArea(area)) throw new Error(`${area} is not an area of the corpus`);
  const folder = new URL(`${area}/`, corpus);
  const names = readdirSync(folder).sort();
  return names.map((name) => {
    const path = `${area}/${name}`;
    const cases: unknown = JSON.parse(readFileSync(new URL(name, folder), 'utf8'));
    if (!Array.isArray(cases)) throw new Error(`${path} must be a list of cases`);
    return { area, path, cases };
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
