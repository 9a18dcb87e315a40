import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createSecureContext } from 'node:tls';

import { EndpointError, wrapErrors } from './errors.js';

/** Certificate chain and private key, in PEM. */
export interface TlsPair {
  readonly cert: string;
  readonly key: string;
}

/**
 * Reads a certificate and its key. Returns `current` if they haven't changed.
 *
 * @throws {@link EndpointError} `tls-unusable` if they're unreadable, invalid or don't match
 */
export async function loadTls(
  cert: string | undefined,
  key: string | undefined,
  current?: TlsPair,
): Promise<TlsPair | undefined> {
  if (cert === undefined && key === undefined) return undefined;
  if (cert === undefined || key === undefined) {
    throw new EndpointError('tls-unusable', 'set both tls-cert and tls-key');
  }
  const pair = { cert: await readPem('tls-cert', cert), key: await readPem('tls-key', key) };
  if (pair.cert === current?.cert && pair.key === current.key) return current;
  const leaf = parsePem('tls-cert', cert, () => new X509Certificate(pair.cert));
  const privateKey = parsePem('tls-key', key, () => createPrivateKey(pair.key));
  if (!leaf.checkPrivateKey(privateKey)) {
    throw new EndpointError(
      'tls-unusable',
      `the key in ${key} does not match the certificate in ${cert}`,
    );
  }
  // Catches other problems, such as a broken chain or a weak key.
  parsePem('tls-cert', cert, () => createSecureContext(pair));
  return pair;
}

function readPem(setting: string, path: string): Promise<string> {
  return wrapErrors('tls-unusable', `cannot read ${setting}`, () => readFile(path, 'utf8'));
}

/** OpenSSL's messages don't name the file. */
function parsePem<T>(setting: string, path: string, parse: () => T): T {
  return wrapErrors('tls-unusable', `${setting} ${path} is not usable as PEM`, parse);
}
