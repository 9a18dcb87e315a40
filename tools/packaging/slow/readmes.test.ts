import { hasQuic } from '@aepkit/testkit/quic';
import { needsCurl } from '@aepkit/testkit/system';
import semver from 'semver';
import { describe, expect, inject, it } from 'vitest';

import { projectFolder } from '../src/lab-paths.js';
import { readOpening, readWalkthrough } from '../src/walkthrough.js';
import { readReadme } from '../src/workspace.js';
import { follow } from './terminal.js';

needsCurl();

const withOutput = inject('packages').filter((each) => readWalkthrough(readReadme(each)));

describe.concurrent.each(withOutput)('the README of $name', (each) => {
  const readme = readReadme(each);
  const project = projectFolder(inject('lab'), each);

  const lacksQuic = !hasQuic && /weida:\/\/|from '@aepkit\/quic'/.test(readme);

  it('shows what its examples print', async ({ skip }) => {
    skip(lacksQuic, 'needs npm run build:quic');
    await follow(readWalkthrough(readme)!, project);
  });

  it('opens with an example that works on its oldest Node', async ({ skip }) => {
    skip(lacksQuic, 'needs npm run build:quic');
    const oldest = inject('nodes').find(({ major }) =>
      semver.intersects(each.manifest.engines?.node ?? '*', `${major}.x`),
    );
    expect(readOpening(readme)).toBeDefined();
    await follow(readOpening(readme)!, project, [oldest?.path ?? process.execPath]);
  });
});
