// Collects the explanations of error codes for `aep help`, so that each is written in one place
// only. They are list items in the comment of a type whose name ends with Code or Reason, and rows
// of tables whose first column is called Code or Reason.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { findOwnPackages } from './workspace.mjs';

const TYPE_COMMENT = /^\/\*\*\n((?: \*(?: .*)?\n)+) \*\/\nexport type \w+(?:Code|Reason)\b/gm;
const CONTINUED_LINE = /\n \* {3}/g;
const LIST_ITEM = /^ \* - (`[^:\n]+): (.*)$/gm;
const TABLE = /^\| `?(?:[Cc]ode|[Rr]eason)`? +\|.*\n.*\n((?:\|.*\n)+)/gm;
const CELL_BORDER = / *(?<!\\)\| */;
const LINK = /\{@link (\S+)\}|\[([^\]]+)\]\(\S+\)/g;
const CODE = /`([a-z][a-z\d-]*)`/g;

/** Yields the codes and the text of each list item. */
function* readListItems(source) {
  for (const [, comment] of source.matchAll(TYPE_COMMENT)) {
    const unwrapped = comment.replace(CONTINUED_LINE, ' ');
    for (const [, codes, text] of unwrapped.matchAll(LIST_ITEM)) yield { codes, text };
  }
}

/** Yields the codes and the text of each row. */
function* readTableRows(page) {
  for (const [, rows] of page.matchAll(TABLE)) {
    for (const row of rows.trim().split('\n')) {
      const [codes, ...cells] = row.split(CELL_BORDER).slice(1, -1);
      // Cells without words, such as an HTTP status, are left out.
      const sentences = cells.filter((cell) => /[a-z]/.test(cell));
      yield { codes, text: sentences.join('. ') };
    }
  }
}

/** Yields the text of each file that matches a pattern. */
function* readFiles(folder, pattern) {
  for (const file of globSync(pattern, { cwd: folder }).sort()) {
    yield readFileSync(join(folder, file), 'utf8').replaceAll('\r', '');
  }
}

/** Returns the explanations of one package, by code. */
function collectExplanations(folder) {
  const listItems = readFiles(folder, 'src/**/*.ts').flatMap(readListItems);
  const tableRows = readFiles(folder, '{README.md,docs/*.md}').flatMap(readTableRows);

  const explanations = new Map();
  // Tables come last and win, since they also say what to do.
  for (const { codes, text } of [...listItems, ...tableRows]) {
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
