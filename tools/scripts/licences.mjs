import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns the licences of the libraries among the inputs of a bundle. Their paths start at `root`.
 */
export function licences(root, inputs) {
  const folders = new Set(
    inputs
      .map((path) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0])
      .filter((folder) => folder !== undefined),
  );
  return [...folders]
    .toSorted()
    .map((folder) => formatNotice(join(root, folder)))
    .join('\n----\n\n');
}

/** The MPL also requires saying where the source is. */
function formatNotice(folder) {
  const files = readdirSync(folder);
  const read = (pattern) => {
    const file = files.find((name) => pattern.test(name));
    return file && readFileSync(join(folder, file), 'utf8').trim();
  };
  const { name, version, license, author } = JSON.parse(read(/^package\.json$/));
  const source = license === 'MPL-2.0' ? `\nSource: npm pack ${name}@${version}` : '';
  const text =
    read(/^licen[cs]e/i) ??
    /^#+ licen[cs]e\s+([^]+)/im.exec(read(/^readme/i) ?? '')?.[1] ??
    `${license} licence, by ${author.name ?? author}`;
  return `${name} ${version}${source}\n\n${text}\n`;
}
