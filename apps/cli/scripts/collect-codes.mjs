// Collects the explanations of error codes for `aep help`, so that each is written in one place
// only. They are list items in the comment of a type whose name ends with Code, and rows of tables
// whose first column is called Code or Reason.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '../../..');
/** Packages whose codes `aep` can print. */
const PACKAGES =
  '{apps/collector,packages/{access,agents,attr-match,binding-*,config,control,emitter,endpoint,envelope,history,hub,spool,taxonomy,weida-codec}}';

/** Yields the codes and the text of each list item. */
function* listItems(source) {
  for (const [, comment] of source.matchAll(
    /^\/\*\*\n((?: \*(?: .*)?\n)+) \*\/\nexport type \w+(?:Code|Reason)\b/gm,
  )) {
    for (const [, codes, text] of comment
      .replace(/\n \* {3}/g, ' ')
      .matchAll(/^ \* - (`[^:\n]+): (.*)$/gm)) {
      yield [codes, text];
    }
  }
}

/** Yields the codes and the text of each row. */
function* tableRows(page) {
  for (const [, rows] of page.matchAll(/^\| `?(?:[Cc]ode|[Rr]eason)`? \|.*\n.*\n((?:\|.*\n)+)/gm)) {
    for (const row of rows.trim().split('\n')) {
      const [codes, ...cells] = row.split(/ *(?<!\\)\| */).slice(1, -1);
      // Cells without words, such as an HTTP status, are left out.
      yield [codes, cells.filter((cell) => /[a-z]/.test(cell)).join('. ')];
    }
  }
}

const entries = new Map();
// Tables come last and win, since they also say what to do.
for (const [files, read] of [
  ['src/**/*.ts', listItems],
  ['{README.md,docs/*.md}', tableRows],
]) {
  for (const file of globSync(`${PACKAGES}/${files}`, { cwd: ROOT }).sort()) {
    const [, name] = file.split(/[\\/]/);
    for (const [codes, text] of read(readFileSync(join(ROOT, file), 'utf8').replaceAll('\r', ''))) {
      // Replace each link with its text, and end with a full stop.
      const plain = text
        .replace(/\{@link (\S+)\}|\[([^\]]+)\]\(\S+\)/g, '$1$2')
        .replace(/\.?$/, '.');
      for (const [, code] of codes.matchAll(/`([a-z][a-z\d-]*)`/g)) {
        entries.set(`${name} ${code}`, [code, `Code of ${name}: ${plain}`]);
      }
    }
  }
}
writeFileSync(
  join(import.meta.dirname, '../dist/codes.json'),
  JSON.stringify([...entries.values()]),
);
