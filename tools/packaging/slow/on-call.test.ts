import { readFile } from 'node:fs/promises';

import { buildSession, reservePort, selfSigned } from '@aepkit/testkit';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';
import { needsCurl, skipUnless } from '@aepkit/testkit/system';
import { inject, it, onTestFinished } from 'vitest';

import { projectFolder } from '../src/lab-paths.js';
import { readWalkthrough } from '../src/walkthrough.js';
import { follow } from './terminal.js';

const readGuide = (name: string) =>
  readFile(new URL(`../../../docs/kit/${name}`, import.meta.url), 'utf8');
const PAGE = await readGuide('on-call.md');

/** curl resolves this name by itself, and Node with {@link RESOLVER}. */
const HOST = 'aep.localhost';
const RESOLVER = `const dns = require('node:dns');
const { lookup } = dns;
dns.lookup = (name, ...rest) => lookup(name === '${HOST}' ? '127.0.0.1' : name, ...rest);`;

/** Turns a store over, sets up TLS, and checks what `aep` says without `--url`. */
const DEPLOYMENT = `\`\`\`console
$ export AEP_DATA=./aep AEP_STORE=./events AEP_PORT=8787 AEP_LOG_LEVEL=error
$ chmod 600 key.pem
$ export AEP_TLS_CERT=cert.pem AEP_TLS_KEY=key.pem AEP_PUBLIC_URL=https://${HOST}:8787
$ export NODE_EXTRA_CA_CERTS=cert.pem CURL_CA_BUNDLE=cert.pem NODE_OPTIONS='-r ./resolver.cjs'
$ MINE=$(aep access create-token me --scope emit --scope observe 2>/dev/null)
$ aep collector --store-mb 1 &
collector ready at …
$ split -l 100 traffic.jsonl part-
$ for part in part-*; do AEP_TOKEN=$MINE aep emit - --url $AEP_PUBLIC_URL <$part >/dev/null 2>&1; done
$ grep -q '"seq":499[,}]' events/*.jsonl && ! grep -q '"seq":1[,}]' events/*.jsonl
$ ! aep tail --since yesterday --until 0s
…--url…AEP_TOKEN…
$ kill $! && wait $!
collector stopping
\`\`\`
`;

async function followPage(page: string, files: Record<string, string> = {}): Promise<void> {
  needsCurl();
  skipUnless(hasPostgres, 'needs PostgreSQL. On Debian: apt-get install postgresql');
  const database = await startPostgres();
  onTestFinished(database.remove);
  const { steps } = readWalkthrough(
    page
      .replace('postgres://aepkit@db.example/aepkit', database.url)
      .replaceAll('8788', String(await reservePort())),
  )!;
  const setUp = `export PATH="$PWD/node_modules/.bin:$PATH" PGPASSWORD='${database.password}'`;
  const cli = inject('packages').find(({ name }) => name === '@aepkit/cli')!;
  await follow(
    { files: new Map(Object.entries(files)), steps: [{ command: setUp, output: '' }, ...steps] },
    projectFolder(inject('lab'), cli),
  );
}

it('the commands for the person on call print what their page shows', () => followPage(PAGE));

it('the on-call page holds with a certificate for a host name, and a store that has turned over', async () => {
  const { cert, key } = selfSigned(HOST);
  const time = new Date(Date.now() - 3_600_000).toISOString();
  const traffic = buildSession(500, { session: 'busy', time, data: { note: 'x'.repeat(3000) } });
  // Only the changes that the page itself asks for.
  const page = PAGE.replaceAll('ready at http://', 'ready at https://')
    .replaceAll('http://127.0.0.1', `https://${HOST}`)
    .replaceAll(/^\$ (aep (?:tail|emit))/gm, `$ AEP_TOKEN=$MINE $1 --url https://${HOST}:8787`);
  await followPage(DEPLOYMENT + page, {
    'cert.pem': cert,
    'key.pem': key,
    'resolver.cjs': RESOLVER,
    'traffic.jsonl': traffic.map(({ json }) => `${json}\n`).join(''),
  });
});

it('the page on tokens creates, rotates and revokes them while a collector runs', async () => {
  const start = `\`\`\`console
$ export AEP_PORT=8787 AEP_LOG_LEVEL=error
$ aep collector --data ./aep &
collector ready at …
\`\`\`
`;
  // 403 means that the token is known, but may not read metrics.
  const check = `\`\`\`console
$ ask() { curl -so /dev/null -w '%{http_code}\\n' http://127.0.0.1:8787/metrics -H "Authorization: Bearer $1"; }
$ until [ "$(ask $TOKEN)" = 200 ]; do sleep 0.2; done
$ ask $OLD && ask $NEW
401
403
$ kill $! && wait $!
collector stopping
\`\`\`
`;
  await followPage(start + (await readGuide('tokens.md')) + check);
});
