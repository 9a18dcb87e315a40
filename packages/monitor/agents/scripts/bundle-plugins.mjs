// Bundles the plugin of each adapter that has one into dist/plugins. Agents load a copy of that
// file, so it must not need other packages. The hooks' shell scripts go into dist/scripts.
import { cpSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

import { build } from 'esbuild';

import { AGENTS } from '../dist/list.js';

const dist = join(import.meta.dirname, '../dist');
const { exports } = createRequire(import.meta.url)('@aepkit/adapters/package.json');

// These are installed as they are, and still call the monitor by its former name, the collector.
for (const name of ['launch.sh', 'status-line.sh']) {
  cpSync(join(dist, '../src', name), join(dist, 'scripts', name));
}

for (const agent of AGENTS.keys()) {
  if (!(`./${agent}/plugin` in exports)) continue;
  const contents = `
    import { createPlugin } from '@aepkit/adapters/${agent}/plugin';
    import { createPluginHost } from './plugin-host.js';
    export const plugin = createPlugin(createPluginHost('${agent}', import.meta.url));`;
  await build({
    stdin: { contents, resolveDir: dist },
    outfile: join(dist, 'plugins', `${agent}.mjs`),
    bundle: true,
    format: 'esm',
    target: 'node20',
    platform: 'neutral',
    external: ['node:*'],
  });
}
