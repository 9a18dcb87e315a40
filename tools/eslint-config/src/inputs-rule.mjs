import { existsSync, readFileSync } from 'node:fs';
import { findPackageJSON } from 'node:module';
import { dirname, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const ROOT = join(import.meta.dirname, '../../..');
const ROOT_PREFIX = '$TURBO_ROOT$/';

const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'));
const manifestOf = (path) => findPackageJSON(pathToFileURL(path));
const contains = (folder, path) => !relative(folder, path).startsWith('..');
/** Cuts a pattern off at the last folder before its first wildcard. */
const fixedPart = (pattern) => pattern.replace(/[^/]*[*{].*/, '');

/** Returns whether the `test` task of a package is hashed with `target`. */
function isDeclared(folder, target) {
  const config = join(folder, 'turbo.json');
  const tasks = existsSync(config) ? readJson(config).tasks : {};
  const { cache = true, inputs = [], dependsOn = [] } = tasks.test ?? {};
  if (!cache) return true;

  // What a program does depends on its whole build, and not only on the file that starts it.
  if (/[\\/](?:bin|dist)[\\/]/.test(relative(ROOT, target))) {
    return dependsOn.includes(`${readJson(manifestOf(target)).name}#build`);
  }
  return inputs
    .filter((input) => input.startsWith(ROOT_PREFIX))
    .map((input) => join(ROOT, fixedPart(input.slice(ROOT_PREFIX.length))))
    .some((input) => contains(input, target) || contains(target, input));
}

/**
 * The rule `aepkit/declared-inputs`: a test that reaches outside its package by a relative path
 * says so in the package's `turbo.json`. Otherwise turbo would replay a stale pass.
 */
export const inputsRule = {
  meta: {
    type: 'problem',
    schema: [],
    messages: {
      undeclared:
        "{{path}} is outside this package, so turbo can't see it change. Add it to the `inputs` of `test` in the package's turbo.json, or its build to `dependsOn`",
    },
  },
  create({ filename, report }) {
    const folder = dirname(manifestOf(filename));

    function check(node, text) {
      if (!/^\/?\.\.\//.test(text)) return;
      const target = resolve(dirname(filename), fixedPart(text.replace(/^\//, '')));
      if (contains(folder, target) || !contains(ROOT, target)) return;
      // Hardening tests are full of hostile paths that lead nowhere.
      if (!existsSync(target) && !existsSync(target.replace(/\.js$/, '.ts'))) return;
      if (isDeclared(folder, target)) return;
      report({ node, messageId: 'undeclared', data: { path: relative(ROOT, target) || '.' } });
    }

    return {
      Literal: (node) => check(node, String(node.value)),
      TemplateElement: (node) => check(node, `${node.value.cooked}${node.tail ? '' : '*'}`),
    };
  },
};
