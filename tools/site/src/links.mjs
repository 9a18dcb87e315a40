// Checks the built site, so that it covers generated pages and the base path too.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const REFERENCE = /<(a|img|link|script)\s[^>]*?(?<=\s)(?:href|src)="([^"]*)"/g;

/**
 * Returns a message for each link to a missing file or anchor, and for each resource that a page
 * would load from another origin.
 *
 * @param url where the site will be served
 */
export function findBrokenLinks(folder, url) {
  const files = new Set(globSync('**/*.*', { cwd: folder }).map((f) => f.replaceAll('\\', '/')));
  const pages = new Map(
    [...files]
      .filter((file) => file.endsWith('.html'))
      .map((file) => [file, readFileSync(join(folder, file), 'utf8')]),
  );

  function findProblem(tag, { origin, pathname, hash }) {
    if (origin !== url.origin) {
      return tag === 'a' || origin === 'null' ? undefined : 'is loaded from another origin';
    }
    if (!pathname.startsWith(url.pathname)) return 'is outside the site';
    const file = decodeURI(pathname.slice(url.pathname.length)).replace(/(?<=^|\/)$/, 'index.html');
    if (!files.has(file)) return 'is missing';
    const isFound = hash === '' || pages.get(file)?.includes(`id="${decodeURI(hash.slice(1))}"`);
    return isFound ? undefined : 'has no such anchor';
  }

  const problems = new Set();
  for (const [file, html] of pages) {
    for (const [, tag, link] of html.matchAll(REFERENCE)) {
      const problem = findProblem(tag, new URL(link, new URL(file, url)));
      if (problem !== undefined) problems.add(`${file}: ${link} ${problem}`);
    }
  }
  return [...problems];
}
