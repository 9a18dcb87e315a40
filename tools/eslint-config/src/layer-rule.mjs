import { readFileSync } from 'node:fs';
import { findPackageJSON } from 'node:module';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';

import { BINDING_ENTRIES, listedName, mayImport } from './layers.mjs';

export const IMPORTS = 'ImportDeclaration, ImportExpression, ExportNamedDeclaration, TSImportType';

/**
 * The rule `aepkit/layers`: imports point down the list in `layers.mjs`, and name other packages
 * instead of reaching them by a path.
 */
export const layerRule = {
  meta: {
    type: 'problem',
    schema: [],
    messages: {
      layer: '{{name}} may not import {{specifier}}. See tools/eslint-config/src/layers.mjs',
      entry: 'the rest of a binding has to work without its {{entry}} entry',
      path: 'import another package by its name, not by a path',
    },
  },
  create({ filename, report }) {
    const manifest = findPackageJSON(pathToFileURL(filename));
    const packageName = basename(JSON.parse(readFileSync(manifest, 'utf8')).name);
    const partOf = (file) => relative(join(dirname(manifest), 'src'), file).split(/[./\\]/)[0];
    const part = partOf(filename);
    const name = listedName(packageName, part);

    function checkLayer(node, specifier) {
      if (mayImport(name, specifier, part)) return;
      report({ node, messageId: 'layer', data: { name, specifier } });
    }

    function checkPath(node, target) {
      const entry = partOf(target);
      const imported = listedName(packageName, entry);
      if (!target.startsWith(dirname(manifest) + sep)) {
        report({ node, messageId: 'path' });
      } else if (imported !== name) {
        checkLayer(node, `@aepkit/${imported}`);
      } else if (name.startsWith('binding-') && entry in BINDING_ENTRIES && entry !== part) {
        report({ node, messageId: 'entry', data: { entry } });
      }
    }

    return {
      [IMPORTS]({ source: node }) {
        const specifier = node?.value;
        if (typeof specifier !== 'string') return;
        if (specifier.startsWith('.')) checkPath(node, resolve(dirname(filename), specifier));
        else checkLayer(node, specifier);
      },
    };
  },
};
