// What Kubernetes, Compose or a hosting service hands a collector.
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { type IncomingMessage, request } from 'node:http';
import { inspect } from 'node:util';

import type { SettingSources } from '@aepkit/config';
import { checkConfiguration, startEndpoint } from '@aepkit/endpoint';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { parseAllDocuments } from 'yaml';

import { COLLECTOR } from '../src/collector.js';

const MANIFEST = new URL('../../../deploy/kubernetes.yaml', import.meta.url);
const TOKEN = 'token-of-the-cluster-0123456789abcdefgh';
const DATABASE_URL = 'postgres://ada:hunter2@db:5432/app?sslmode=require';
const PROBES = ['startupProbe', 'livenessProbe', 'readinessProbe'] as const;

interface Container extends Record<(typeof PROBES)[number], { httpGet: { path: string } }> {
  env: { name: string; value: string }[];
  ports: [{ containerPort: number }];
  volumeMounts: { name: string; mountPath: string }[];
}
type Manifest = [
  service: { metadata: { name: string }; spec: { ports: [{ port: number }] } },
  statefulSet: { spec: { template: { spec: { containers: [Container] } } } },
];

const check = (sources: SettingSources) => checkConfiguration({ ...COLLECTOR, sources });

/** The variables that Kubernetes gives every pod for a Service. */
const serviceLinks = (prefix: string) => ({
  [`${prefix}_SERVICE_HOST`]: '10.96.0.7',
  [`${prefix}_SERVICE_PORT`]: '8787',
  [`${prefix}_PORT`]: 'tcp://10.96.0.7:8787',
  [`${prefix}_PORT_8787_TCP`]: 'tcp://10.96.0.7:8787',
});

/** `fetch` can't set the host. */
async function getStatus(url: string, headers: Record<string, string>, body?: string) {
  const sent = request(url, { method: body === undefined ? 'GET' : 'POST', headers }).end(body);
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return response.resume().statusCode;
}

it("a collector with the manifest's settings answers its probes and its Service", async () => {
  const documents = parseAllDocuments(await readFile(MANIFEST, 'utf8'));
  const [service, statefulSet] = documents.map((each): unknown => each.toJS()) as Manifest;
  const [container] = statefulSet.spec.template.spec.containers;
  const dir = await tempDir();
  onTestFinished(dir.remove);
  await writeFile(dir.file('tokens'), `ci emit ${TOKEN}\n`, { mode: 0o600 });
  const secrets = container.volumeMounts.find(({ name }) => name === 'secrets')!.mountPath;
  const env = {
    ...serviceLinks('AEP'),
    ...serviceLinks('AEP_COLLECTOR'),
    ...Object.fromEntries(
      container.env.map(({ name, value }) => [name, value.replace(secrets, dir.path)]),
    ),
    AEP_DATA: dir.file('data'),
  };
  const [{ port }] = service.spec.ports;
  expect(container.ports).toMatchObject([{ containerPort: port }]);
  expect(await check({ env })).toMatchObject({ values: { port }, warnings: [] });

  // The dry run has checked the manifest's own address. A test only listens on loopback.
  const options = { host: '127.0.0.1', port: 0, 'shutdown-ms': 0 };
  const collector = await startEndpoint({ ...COLLECTOR, sources: { env, options } });
  onTestFinished(() => collector.close());
  for (const probe of PROBES) {
    const url = collector.url + container[probe].httpGet.path;
    expect(await getStatus(url, {})).toBe(200);
  }
  const post = (name: string, token: string) => {
    const headers = {
      host: `${name}:${port}`,
      authorization: `Bearer ${token}`,
      'aep-version': '0.1',
      'content-type': 'application/json',
    };
    return getStatus(`${collector.url}/events`, headers, buildWire().json);
  };
  expect({
    service: await post(service.metadata.name, TOKEN),
    wrongToken: await post(service.metadata.name, `${TOKEN}x`),
    wrongName: await post('other', TOKEN),
  }).toEqual({ service: 202, wrongToken: 401, wrongName: 421 });
});

it.each<SettingSources>([
  { env: { AEP_STORE: DATABASE_URL } },
  { options: { store: DATABASE_URL } },
  { flags: { store: 'postgres://db:5432/app?user=ada@example.com' } },
  { flags: { store: 'postgres://ada@db:5432/app' }, env: { AEP_STORE: '' } },
  { options: { store: undefined } },
  { env: { AEP_STORE: './$events' } },
  { env: { AEP_SCOPE: 'openid', AEP_STORE_MB: '', AEP_PORT: '' } },
])('a collector accepts %j', async (sources) => {
  await expect(check(sources)).resolves.toBeDefined();
});

it.each<[SettingSources, string]>([
  [{ env: { AEP_STORE: '' } }, 'AEP_STORE is empty'],
  [{ flags: { store: DATABASE_URL } }, 'put the URL in AEP_STORE'],
  [{ flags: { store: 'redis://:hunter2@a' } }, 'put the URL in AEP_STORE'],
  [{ env: { AEP_DATA: DATABASE_URL } }, "AEP_DATA must be a folder's path"],
  [{ env: { AEP_PORT: '80a' } }, 'AEP_PORT must be'],
  [{ env: { AEP_STORE: 'tcp://db' } }, 'no plugin has a log for tcp:'],
  [
    { env: { AEP_TOKEN: TOKEN, AEP_TLS_PROXY: 'true', AEP_PUBLIC_URL: 'http://aep:8787' } },
    'public-url must be an https URL',
  ],
])('a collector refuses %j, and says what to write', async (sources, advice) => {
  const error = await check(sources).catch(inspect);
  expect(error).toContain(advice);
  expect(error).not.toContain('hunter2');
});
