import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';

import { readRegularTextFile, readTextFile } from '@aepkit/utils/files';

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
// eslint-disable-next-line @typescript-eslint/require-await -- its callers expect a rejection
export async function loadTls(
  cert: string | undefined,
  key: string | undefined,
  current?: TlsPair,
): Promise<TlsPair | undefined> {
  if (cert === undefined && key === undefined) return undefined;
  if (cert === undefined || key === undefined) {
    throw new EndpointError('tls-unusable', 'set both tls-cert and tls-key');
  }
  // A pipe can supply the first pair, but reading it again could block the server.
  const read = current === undefined ? readTextFile : readRegularTextFile;
  const readPem = (setting: string, path: string): string =>
    wrapErrors('tls-unusable', `cannot read ${setting}`, () => read(path));
  const pair = { cert: readPem('tls-cert', cert), key: readPem('tls-key', key) };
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

/** OpenSSL's messages don't name the file. */
function parsePem<T>(setting: string, path: string, parse: () => T): T {
  return wrapErrors('tls-unusable', `${setting} ${path} is not usable as PEM`, parse);
}
