// Deletes compiled files whose source is gone. The compiler keeps them, and they must not be
// packed.
import { existsSync, globSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { getPackages } from '@manypkg/get-packages';

const { packages } = await getPackages(process.cwd());

for (const { dir } of packages) {
  for (const path of globSync('dist/**/*.js.map', { cwd: dir })) {
    const map = join(dir, path);
    const { sources } = JSON.parse(readFileSync(map, 'utf8'));
    if (sources.every((source) => existsSync(join(dirname(map), source)))) continue;

    for (const extension of ['.js', '.js.map', '.d.ts', '.d.ts.map']) {
      rmSync(map.replace(/\.js\.map$/, extension), { force: true });
    }
  }
}
