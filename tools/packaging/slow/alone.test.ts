import '@aepkit/testkit/home-guard';

import semver from 'semver';
import { describe, expect, inject, it } from 'vitest';

import { type TrialResult, tryOn } from '../src/try.js';
import { specifier } from '../src/workspace.js';

const lab = inject('lab');
const packages = inject('packages');
const firstResults = new Map<string, TrialResult>();

describe.each(inject('nodes'))('packages on Node $major', ({ major, path }) => {
  if (path === undefined) {
    it.skip(`Node ${major} doesn't start on this machine. On Linux, install libatomic`);
    return;
  }
  const supported = packages.filter(({ manifest }) =>
    semver.intersects(manifest.engines?.node ?? '*', `${major}.x`),
  );
  it.for(supported)('$name works if it is installed alone', async (each) => {
    const tried = await tryOn(lab, each, { node: path });
    expect(Object.keys(tried.entries)).toEqual(
      each.entries.map((entry) => specifier(each.name, entry)),
    );
    for (const names of Object.values(tried.entries)) {
      expect(Object.keys(names).length).toBeGreaterThan(0);
    }
    if (tried.expected !== undefined) expect(tried.result).toEqual(tried.expected);

    // The result must be the same on each Node version.
    const before = firstResults.get(each.name) ?? tried;
    firstResults.set(each.name, before);
    expect(tried.entries).toEqual(before.entries);
    expect(tried.result).toEqual(before.result);
  });
});
