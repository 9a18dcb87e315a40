import { readdirSync, readFileSync } from 'node:fs';

import { type Area, AREAS, type CorpusCase } from './case.js';

export interface CorpusFile {
  readonly area: Area;
  /** For example `envelope/time.json`. */
  readonly path: string;
  readonly cases: readonly unknown[];
}

/** The location of the bundled corpus. */
const CORPUS_FOLDER: URL = new URL('../corpus/', import.meta.url);

/**
 * Reads every file in a corpus.
 *
 * @throws Error if a subfolder isn't a known area, or a file isn't a JSON array
 */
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

/** Returns every case in a corpus, unvalidated. Use `checkCorpus` to validate them. */
export function loadCorpus(folder: URL = CORPUS_FOLDER): readonly CorpusCase[] {
  return readCorpus(folder).flatMap(({ area, cases }) =>
    cases.map((item) => ({ area, case: item }) as CorpusCase),
  );
}

function isArea(name: string): name is Area {
  return (AREAS as readonly string[]).includes(name);
}
