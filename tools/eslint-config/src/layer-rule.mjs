import { readFileSync } from 'node:fs';
import { findPackageJSON } from 'node:module';
import { basename, dirname, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';

import { mayImport } from './layers.mjs';

const IMPORTS = 'ImportDeclaration, ImportExpression, ExportNamedDeclaration, TSImportType';

/**
 * The rule `aepkit/layers`: imports point down the list in `layers.mjs`, and go by package name.
 */
export const layerRule = {
  meta: {
    type: 'problem',
    schema: [],
    messages: {
      layer: '{{name}} may not import {{specifier}}. See tools/eslint-config/src/layers.mjs',
      path: 'import another package by its name, not by a path',
    },
  },
  create({ filename, report }) {
    const manifest = findPackageJSON(pathToFileURL(filename));
    const name = basename(JSON.parse(readFileSync(manifest, 'utf8')).name);
    return {
      [IMPORTS]({ source: node }) {
        const specifier = node?.value;
        if (typeof specifier !== 'string') return;
        if (specifier.startsWith('.')) {
          const target = resolve(dirname(filename), specifier);
          if (!target.startsWith(dirname(manifest) + sep)) report({ node, messageId: 'path' });
        } else if (!mayImport(name, specifier)) {
          report({ node, messageId: 'layer', data: { name, specifier } });
        }
      },
    };
  },
};
