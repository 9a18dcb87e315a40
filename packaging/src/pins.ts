import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { filesOf, installedFolder } from './tarball.js';
import { type Tried, tryOn } from './try.js';
import type { Published } from './workspace.js';

/** Everything in a package that callers can depend on. */
export interface Pins {
  /** Keys of the export map. */
  readonly exports: readonly string[];
  readonly bin: readonly string[];
  readonly engines: string | undefined;
  /** By entry and name: the value of a constant as JSON, and the kind of anything else. */
  readonly entries: Tried['entries'];
  /** Exported unions of codes and reasons, by type name. */
  readonly codes: Readonly<Record<string, readonly string[]>>;
}

/** Returns the path of the file in which a package records its exports. */
export const pinsFile = ({ folder }: Pick<Published, 'folder'>): string => join(folder, 'test/pins.json');

const UNION = /^export (?:declare )?type (\w*(?:Code|Error|Reason)) =((?:\s*\|?\s*'[^']*')+);/gm;
/** A type that is defined as the keys of a table. */
const KEYS = /^export type (\w*Code) = keyof typeof (\w+);/gm;

function codesOf(folder: string): Record<string, readonly string[]> {
  const codes: [name: string, codes: string[]][] = [];
  for (const path of filesOf(folder).filter((name) => name.endsWith('.d.ts'))) {
    const text = readFileSync(join(folder, path), 'utf8');
    for (const [, name = '', union = ''] of text.matchAll(UNION)) codes.push([name, captures(union, /'([^']*)'/g)]);
    for (const [, name = '', table = ''] of text.matchAll(KEYS)) {
      const members = new RegExp(`const ${table}: \\{[^}]*`).exec(text)?.[0] ?? '';
      codes.push([name, captures(members, /^ +(?:readonly )?["']?([\w.-]+)/gm)]);
    }
  }
  return Object.fromEntries(codes.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

const captures = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, captured = '']) => captured);

/** Returns the exports of an installed package. */
export async function pinsOf(lab: string, each: Published, tried?: Tried): Promise<Pins> {
  const { entries } = tried ?? (await tryOn(process.execPath, lab, each));
  const { manifest } = each;
  return {
    exports: Object.keys(manifest.exports ?? {}),
    bin: Object.keys(manifest.bin ?? {}),
    engines: manifest.engines?.node,
    entries,
    codes: codesOf(installedFolder(lab, each)),
  };
}
