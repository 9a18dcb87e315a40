import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

import { bundleEntry } from './bundle.js';
import { projectFolder } from './lab.js';
import { bytesOf, dependenciesOf, installedFolder } from './tarball.js';
import { type Published, ROOT, specifier } from './workspace.js';

/** Recorded sizes and budgets. */
export interface Measure {
  readonly size: number;
  readonly budget: number;
}

/** Record of a package: sizes in bytes, and the number of dependencies. */
export interface PackageSizes<T = Measure> {
  readonly unpacked: T;
  readonly dependencies: T;
  /** Minified size of each entry. */
  readonly entries: Readonly<Record<string, { readonly raw: T; readonly gzip: T }>>;
}

/** Budgets for entries and packages without a record. */
export const UNRECORDED = {
  unpacked: 1_000_000,
  dependencies: 20,
  raw: 150_000,
  gzip: 50_000,
} as const;

export const RECORD: string = join(ROOT, 'tools/packaging/sizes.json');

export type SizeRecord = Readonly<Record<string, PackageSizes>>;

export const readRecord = (): SizeRecord =>
  existsSync(RECORD) ? (JSON.parse(readFileSync(RECORD, 'utf8')) as SizeRecord) : {};

/** Measures an installed package. */
export async function measure(lab: string, each: Published): Promise<PackageSizes<number>> {
  const folder = installedFolder(lab, each);
  const entries: Record<string, { raw: number; gzip: number }> = {};
  for (const entry of each.entries) {
    const bundle = await bundleEntry(
      specifier(each.name, entry),
      projectFolder(lab, each),
      each.browserEntries.includes(entry),
    );
    entries[entry] = { raw: bundle.byteLength, gzip: gzipSync(bundle, { level: 9 }).byteLength };
  }
  return { unpacked: bytesOf(folder), dependencies: dependenciesOf(folder).size, entries };
}

/** Returns a sentence for each exceeded budget. */
export function overruns(
  name: string,
  measured: PackageSizes<number>,
  record: SizeRecord,
): string[] {
  const kept = record[name];
  const found: string[] = [];
  const hold = (
    what: string,
    size: number,
    measure: Measure | undefined,
    otherwise: number,
  ): void => {
    const budget = measure?.budget ?? otherwise;
    if (size > budget) {
      found.push(
        `${what}: ${size}, the budget is ${budget}${measure === undefined ? ' without a recorded size' : `, recorded were ${measure.size}`}`,
      );
    }
  };
  hold(`${name} unpacked`, measured.unpacked, kept?.unpacked, UNRECORDED.unpacked);
  hold(`${name} dependencies`, measured.dependencies, kept?.dependencies, UNRECORDED.dependencies);
  for (const [entry, { raw, gzip }] of Object.entries(measured.entries)) {
    hold(`${specifier(name, entry)} minified`, raw, kept?.entries[entry]?.raw, UNRECORDED.raw);
    hold(`${specifier(name, entry)} gzip`, gzip, kept?.entries[entry]?.gzip, UNRECORDED.gzip);
  }
  return found;
}

/**
 * Returns the budget for a new size: 15 % more, rounded up to 512 bytes. A number of packages stays
 * as it is.
 */
export const budgetFor = (size: number): number => Math.ceil((size * 1.15) / 512) * 512;

/**
 * Returns the new record of a package with measured sizes. Budgets only change if they are new or
 * `raise` is set.
 */
export function recordOf(
  measured: PackageSizes<number>,
  kept: PackageSizes | undefined,
  raise: boolean,
): PackageSizes {
  const keep = (size: number, old: Measure | undefined, fresh: number): Measure => ({
    size,
    budget: old === undefined || raise ? fresh : old.budget,
  });
  const bytes = (size: number, old: Measure | undefined): Measure =>
    keep(size, old, budgetFor(size));
  return {
    unpacked: bytes(measured.unpacked, kept?.unpacked),
    dependencies: keep(measured.dependencies, kept?.dependencies, measured.dependencies),
    entries: Object.fromEntries(
      Object.entries(measured.entries).map(([entry, { raw, gzip }]) => {
        const old = kept?.entries[entry];
        return [entry, { raw: bytes(raw, old?.raw), gzip: bytes(gzip, old?.gzip) }];
      }),
    ),
  };
}
