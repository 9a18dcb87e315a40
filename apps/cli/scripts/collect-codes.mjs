// Collects the explanations of error codes for `aep help`, so that each is written in one place
// only. They are list items in the comment of a type whose name ends with Code or Reason.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { findOwnPackages } from './workspace.mjs';

const TYPE_COMMENT = /^\/\*\*\n((?: \*(?: .*)?\n)+) \*\/\nexport type \w+(?:Code|Reason)\b/gm;
const CONTINUED_LINE = /\n \* {3}/g;
const LIST_ITEM = /^ \* - (`[^:\n]+): (.*)$/gm;
const LINK = /\{@link (\S+)\}|\[([^\]]+)\]\(\S+\)/g;
const CODE = /`([a-z][a-z\d-]*)`/g;

/** Yields the codes and the text of each list item. */
function* readListItems(source) {
  for (const [, comment] of source.matchAll(TYPE_COMMENT)) {
    const unwrapped = comment.replace(CONTINUED_LINE, ' ');
    for (const [, codes, text] of unwrapped.matchAll(LIST_ITEM)) yield { codes, text };
  }
}

/** Returns the explanations of one package, by code. */
function collectExplanations(folder) {
  const sources = globSync('src/**/*.ts', { cwd: folder })
    .sort()
    .map((file) => readFileSync(join(folder, file), 'utf8').replaceAll('\r', ''));

  const explanations = new Map();
  for (const { codes, text } of sources.values().flatMap(readListItems)) {
    const sentence = text.replace(LINK, '$1$2').replace(/\.?$/, '.');
    for (const [, code] of codes.matchAll(CODE)) explanations.set(code, sentence);
  }
  return explanations;
}

const packages = findOwnPackages();
const entries = [];
for (const name of [...packages.keys()].sort()) {
  for (const [word, sentence] of collectExplanations(packages.get(name).folder)) {
    entries.push({ word, text: `Code of ${basename(name)}: ${sentence}` });
  }
}
writeFileSync(join(import.meta.dirname, '../dist/codes.json'), JSON.stringify(entries));
