/**
 * Returns a manifest with `types` and `typesVersions` for its entries. TypeScript 5 reads those
 * instead of `exports` when a project sets `"module": "commonjs"`.
 */
export function withCommonJsTypes(manifest) {
  const { '.': root, ...subpaths } = manifest.exports ?? {};
  const paths = Object.entries(subpaths)
    .filter(([, { types }]) => types !== undefined)
    .map(([entry, { types }]) => [entry.slice('./'.length), [types]]);
  return {
    ...manifest,
    types: root?.types,
    typesVersions: paths.length > 0 ? { '*': Object.fromEntries(paths) } : undefined,
  };
}
