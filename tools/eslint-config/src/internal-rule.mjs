import { IMPORTS } from './layer-rule.mjs';
import { isInternal } from './layers.mjs';

/**
 * The rule `aepkit/no-internal-imports`: code that outsiders learn from uses only the public API.
 * Its options are the packages to allow anyway.
 */
export const internalRule = {
  meta: {
    type: 'problem',
    schema: { type: 'array', items: { type: 'string' } },
    messages: {
      internal: '{{specifier}} is internal. Use a public entry, or make what you need public',
    },
  },
  create({ options: allowed, report }) {
    return {
      [IMPORTS]({ source: node }) {
        const specifier = node?.value;
        if (!isInternal(specifier) || allowed.includes(specifier.split('/')[1])) return;
        report({ node, messageId: 'internal', data: { specifier } });
      },
    };
  },
};

/**
 * Reduces a Markdown file to its imports of our packages, each on its original line. Unlike parsing
 * its code blocks, this also covers HTML, shell commands and excerpts.
 */
export const markdownImports = {
  meta: { name: 'markdown-imports' },
  preprocess: (text) => [text.split('\n').map(toImports).join('\n')],
  postprocess: (messages) => messages.flat(),
};

function toImports(line) {
  const specifiers = line.match(/(?<=['"])@aepkit\/[\w/-]+/g) ?? [];
  return specifiers.map((specifier) => `import('${specifier}');`).join('');
}
