// `npm run site` builds the documentation site into tools/site/dist.
// `--url` is where it will be served, including its base path. Without `--repository`, the address
// on GitHub, links to source files become plain text.
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { serveSite } from './src/serve.mjs';
import { buildSite } from './src/site.mjs';

const { values } = parseArgs({
  options: {
    url: { type: 'string', default: 'http://127.0.0.1:4173/' },
    repository: { type: 'string' },
    serve: { type: 'boolean' },
  },
});
const folder = join(import.meta.dirname, 'dist');
const url = new URL(values.url.replace(/\/?$/, '/'));

const problems = await buildSite(folder, { url, repository: values.repository });
for (const problem of problems) console.error(problem);

if (problems.length > 0) process.exitCode = 1;
else if (values.serve) console.log(`Serving ${(await serveSite(folder, url)).url}`);
else console.log(`The site is in ${folder}`);
