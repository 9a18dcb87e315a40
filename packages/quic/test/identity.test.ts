import { createHash, generateKeyPairSync, type KeyObject, X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { inspect } from 'node:util';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { createIdentity, loadIdentity } from '../src/index.js';
import { codeOf } from './support.js';

const toPem = (key: KeyObject): string => key.export({ type: 'pkcs8', format: 'pem' }).toString();

it.each([
  ['P-256', generateKeyPairSync('ec', { namedCurve: 'P-256' })],
  ['Ed25519', generateKeyPairSync('ed25519')],
])('%s key gets a valid certificate, and the hash of its public key as fingerprint', (_, keys) => {
  const identity = createIdentity(toPem(keys.privateKey));
  const publicKey = keys.publicKey.export({ type: 'spki', format: 'der' });
  expect(identity.fingerprint).toBe(
    `sha256:${createHash('sha256').update(publicKey).digest('hex')}`,
  );
  expect(identity.certificate.verify(keys.publicKey)).toBe(true);
});

it('identity keeps the certificate that comes with its key', () => {
  const { privateKey, certificate } = createIdentity();
  const identity = createIdentity(certificate.toString() + toPem(privateKey));
  expect(identity.certificate.raw).toEqual(certificate.raw);
});

it('identity does not show its private key in a log', () => {
  const identity = createIdentity();
  const { d = '' } = identity.privateKey.export({ format: 'jwk' });
  const logged = inspect(identity, { depth: Infinity }) + JSON.stringify(identity);
  expect(logged).not.toContain(d);
  expect(logged).not.toContain(toPem(identity.privateKey).split('\n')[1]);
});

it.each([
  ['text that is no key', 'hello'],
  ['a certificate alone', createIdentity().certificate.toString()],
  [
    'the certificate of another key',
    createIdentity().certificate.toString() + toPem(createIdentity().privateKey),
  ],
  ['a key of another type', toPem(generateKeyPairSync('x25519').privateKey)],
])('identity cannot be made from %s', (_, pem) => {
  expect(() => createIdentity(pem)).toThrow(expect.objectContaining({ code: 'invalid-identity' }));
});

it('key file is created only on request, is private, and is the same for all who create it together', async () => {
  needs('file modes');
  await using folder = await tempDir();
  const path = folder.file('key.pem');
  expect(await codeOf(loadIdentity(path))).toBe('invalid-identity');
  const created = await Promise.all([1, 2, 3].map(() => loadIdentity(path, { create: true })));
  const { fingerprint } = await loadIdentity(path);
  expect(created.map((each) => each.fingerprint)).toEqual([fingerprint, fingerprint, fingerprint]);
  expect([readdirSync(folder.path), statSync(path).mode & 0o777]).toEqual([['key.pem'], 0o600]);
});

it("new key file has the key's certificate, which other implementations need", async () => {
  await using folder = await tempDir();
  const path = folder.file('key.pem');
  const { privateKey } = await loadIdentity(path, { create: true });
  expect(new X509Certificate(readFileSync(path)).checkPrivateKey(privateKey)).toBe(true);
});
