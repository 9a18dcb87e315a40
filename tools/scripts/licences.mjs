import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The MIT libraries that a package has bundled without their notices, with their copyrights. */
const EMBEDDED = {
  '@modelcontextprotocol/server': {
    'ajv-formats': '2020 Evgeny Poberezkin',
    'content-type': '2015 Douglas Christopher Wilson',
  },
};

const MIT_TERMS = `\
Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the "Software"), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all
copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE
SOFTWARE.`;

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
    .flatMap((folder) => formatNotices(join(root, folder)))
    .join('\n----\n\n');
}

/** The MPL also requires saying where the source is. */
function formatNotices(folder) {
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
    standardText(license, author.name ?? author);
  const embedded = Object.entries(EMBEDDED[name] ?? {}).map(
    ([library, holder]) => `${library}, as part of ${name}\n\n${standardText('MIT', holder)}\n`,
  );
  return [`${name} ${version}${source}\n\n${text}\n`, ...embedded];
}

/** The MIT licence requires its text in every copy, even if the package itself has none. */
function standardText(license, holder) {
  if (license !== 'MIT') return `${license} licence, by ${holder}`;
  return `MIT License\n\nCopyright (c) ${holder}\n\n${MIT_TERMS}`;
}
