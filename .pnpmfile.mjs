// The root's dependencies are under `pnpmOnly` in its package.json, so that npm finds nothing to
// install. It would ignore our lockfile, fail on `link:`, and give our Node to whoever installs
// from the git URL. With `packageExtensions`, our tools would count as production dependencies.
export const hooks = {
  readPackage: (manifest) =>
    manifest.name === 'aepkit' ? { ...manifest, ...manifest.pnpmOnly } : manifest,
};
