// Turns the repository's Markdown into the pages of the site. The files are written to read well on
// GitHub, so their links lead to files, and have to be translated.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

import { getPackages } from '@manypkg/get-packages';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const CONTENTS = 'docs/README.md';

/** Matches code, which must not change, or the relative target of a link or an image. */
const CODE_OR_LINK =
  /```[^]*?```|`[^`\n]*`|(!?)\[((?:`[^`]*`|[^[\]`])*)\]\((?![a-z]+:|#)([^)\s]+)\)/g;
const CODE_OR_COMMENT = /(```[^]*?```|`[^`\n]*`)|<!--[^]*?-->/g;
const PICTURE = /<picture>[^]*?srcset="(.*?)"[^]*?src="(.*?)" alt="(.*?)"[^]*?<\/picture>/g;

export const readSource = (file) => readFileSync(join(ROOT, file), 'utf8').replaceAll('\r', '');

/** Returns the files that become pages: the guides, the specifications and the packages' docs. */
export async function listSources() {
  const { packages } = await getPackages(ROOT);
  const folders = packages
    .filter(({ packageJson }) => packageJson.files !== undefined)
    .map(({ relativeDir }) => relativeDir.replaceAll('\\', '/'));
  const patterns = [
    '{CONTRIBUTING,SECURITY}.md',
    '{docs,docs/*,spec}/*.md',
    ...folders.flatMap((folder) => [`${folder}/README.md`, `${folder}/docs/*.md`]),
  ];
  return globSync(patterns, { cwd: ROOT }).map((file) => file.replaceAll('\\', '/'));
}

/** Returns the path of a page or an image within the site. */
export function toRoute(file) {
  if (file === CONTENTS) return 'contents.md';
  return file
    .replace(/^docs\//, '')
    .replace(/README\.md$/, 'index.md')
    .replace(/^[A-Z]+\.md$/, (name) => name.toLowerCase());
}

/** Returns the file that a link in `page` leads to. A folder stands for its README. */
function resolveLink(page, path) {
  const target = posix.join(posix.dirname(page), path);
  if (!existsSync(join(ROOT, target))) {
    throw new Error(`${page} links to ${path}, which is missing`);
  }
  const readme = posix.join(target, 'README.md');
  return existsSync(join(ROOT, readme)) ? readme : target;
}

/**
 * Returns the Markdown of a page for the site. A link to a file that isn't on the site leads to the
 * repository, or becomes plain text if its address is unknown.
 */
export function toPage(file, text, { sources, repository }) {
  const folder = posix.dirname(toRoute(file));
  return text
    .replace(CODE_OR_COMMENT, '$1')
    .replace(PICTURE, '![$3]($2)![$3]($1)')
    .replace(CODE_OR_LINK, (code, image, label, link) => {
      if (link === undefined) return code;
      const [path, anchor = ''] = link.split(/(?=#)/);
      const target = resolveLink(file, path);
      if (image === '!' || sources.includes(target)) {
        return `${image}[${label}](./${posix.relative(folder, toRoute(target))}${anchor})`;
      }
      return repository ? `[${label}](${repository}/blob/HEAD/${target}${anchor})` : label;
    });
}

/** Reads the table of contents: its summary, and its sections with their groups of pages. */
export function readContents() {
  const [intro, ...sections] = readSource(CONTENTS).split(/^## /m);
  const readPage = (item) => {
    const [, title, path, summary] = /^\[(.+?)\]\((.+?)\): (.+)/.exec(unwrap(item));
    return { title, route: toRoute(resolveLink(CONTENTS, path)), summary };
  };
  const readGroup = (group) => {
    const [title, ...items] = group.split(/^- /m);
    return { title: title.trim(), pages: items.map(readPage) };
  };
  return {
    summary: unwrap(intro.split('\n\n')[1]),
    sections: sections.map((section) => {
      const [title, ...groups] = section.split(/^### /m);
      return { title: title.trim(), groups: groups.map(readGroup) };
    }),
  };
}

function unwrap(text) {
  return text.replace(/\s+/g, ' ').trim();
}

/** Returns the site's index for language models, in the format of llmstxt.org. */
export function toLlmsText({ summary, sections }, url) {
  const toItem = (page) => `- [${page.title}](${new URL(page.route, url)}): ${page.summary}`;
  const lists = sections.map(({ title, groups }) =>
    [`## ${title}\n`, ...groups.flatMap(({ pages }) => pages.map(toItem))].join('\n'),
  );
  return `${['# aepkit', `> ${summary}`, ...lists].join('\n\n')}\n`;
}
