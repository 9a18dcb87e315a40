// A registry on loopback that has our tarballs, so that npm installs them by name.
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { installedFolder, tarballPath } from './lab-paths.js';
import { type Published, readManifest } from './workspace.js';

/** A running registry. `await using` closes it. */
export interface Registry extends AsyncDisposable {
  readonly url: string;
}

/** Starts a registry for the scope `@aepkit`. */
export async function startRegistry(
  lab: string,
  packages: readonly Published[],
): Promise<Registry> {
  const responses = new Map<string, string | Buffer>();
  const server = createServer((request, response) => {
    const body = responses.get(decodeURIComponent(request.url ?? ''));
    response.writeHead(body === undefined ? 404 : 200, { connection: 'close' }).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  for (const each of packages) {
    const tarball = readFileSync(tarballPath(lab, each));
    // The packed manifest has real versions in place of `workspace:`.
    const manifest = readManifest(installedFolder(lab, each));
    const path = `/${each.name}.tgz`;
    const dist = { tarball: url + path, integrity: `sha512-${hash('sha512', tarball, 'base64')}` };
    const document = {
      name: each.name,
      'dist-tags': { latest: manifest.version },
      versions: { [manifest.version]: { ...manifest, dist } },
    };
    responses.set(path, tarball).set(`/${each.name}`, JSON.stringify(document));
  }
  return { url, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}
