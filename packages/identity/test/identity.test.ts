import { createPrivateKey, createPublicKey, generateKeyPairSync, sign, verify } from 'node:crypto';

import { canonicalJson } from '@aepkit/envelope/internal';
import { expect, it } from 'vitest';

import {
  createKeyPair,
  createVerifier,
  type OperatorKey,
  parseKeys,
  signCard,
} from '../src/index.js';

const [acme, older, rival] = await Promise.all([
  createKeyPair('acme'),
  createKeyPair('acme'),
  createKeyPair('rival'),
]);
const verifier = await createVerifier([older.publicKey, acme.publicKey, rival.publicKey]);
const CLAIMS = {
  agent: 'deploy-bot',
  operator: 'acme',
  endpoints: ['https://bot.example'],
  accepts: ['control.cancel'],
  valid_until: '2999-01-01T00:00:00Z',
};
const card = await signCard(CLAIMS, acme.privateKey);

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

/** Signs without the code under test. */
function signText(text: string, { operator: _, alg: __, ...key }: OperatorKey): string {
  const privateKey = createPrivateKey({ key, format: 'jwk' });
  return sign(null, Buffer.from(text), privateKey).toString('base64url');
}

function signAs(claims: object, key: OperatorKey): string {
  const text = `${encode({ alg: 'EdDSA' })}.${encode(claims)}`;
  return `${text}.${signText(text, key)}`;
}

it('a signed document is a JWS, and verifies with any key of its operator [B-178]', async () => {
  const [header, payload, signature = ''] = card.split('.');
  const key = createPublicKey({ key: { ...acme.publicKey }, format: 'jwk' });
  const signed = Buffer.from(`${header}.${payload}`);
  expect(verify(null, signed, key, Buffer.from(signature, 'base64url'))).toBe(true);

  expect(await verifier.verify(card, CLAIMS)).toEqual(CLAIMS);
  expect(await verifier.verify(signAs(CLAIMS, older.privateKey))).toEqual(CLAIMS);
});

it('a document with a detached signature verifies in any order of its members [B-178]', async () => {
  const header = encode({ alg: 'EdDSA' });
  const payload = Buffer.from(canonicalJson(CLAIMS)).toString('base64url');
  const signature = signText(`${header}.${payload}`, acme.privateKey);
  const detached = { signatures: [null, { protected: header, signature }], ...CLAIMS };
  expect(await verifier.verify(detached)).toEqual(CLAIMS);
  await expect(verifier.verify({ ...detached, agent: 'other' })).rejects.toMatchObject({
    code: 'bad-signature',
  });
});

it.each<[string, unknown, string]>([
  ['is null', null, 'invalid-card'],
  ['is not a JWS', 'a.b.c', 'invalid-card'],
  ['has no signatures', CLAIMS, 'invalid-card'],
  ['is huge', signAs({ ...CLAIMS, more: 'x'.repeat(20_000) }, acme.privateKey), 'invalid-card'],
  ['never ends', signAs({ ...CLAIMS, valid_until: undefined }, acme.privateKey), 'invalid-card'],
  [
    'has a number as a command',
    signAs({ ...CLAIMS, accepts: [1] }, acme.privateKey),
    'invalid-card',
  ],
  ['is of a stranger', signAs({ ...CLAIMS, operator: 'x' }, acme.privateKey), 'unknown-operator'],
  ['is signed by another operator', signAs(CLAIMS, rival.privateKey), 'bad-signature'],
  ['has the algorithm none', `${encode({ alg: 'none' })}.${encode(CLAIMS)}.`, 'bad-signature'],
  [
    'was changed',
    card.replace(/\..*\./, `.${encode({ ...CLAIMS, endpoints: [] })}.`),
    'bad-signature',
  ],
  [
    'has expired',
    signAs({ ...CLAIMS, valid_until: '2020-01-01T00:00:00Z' }, acme.privateKey),
    'card-expired',
  ],
  ['is for another agent', signAs({ ...CLAIMS, agent: 'x' }, acme.privateKey), 'card-mismatch'],
  ['lacks a command', signAs({ ...CLAIMS, accepts: [] }, acme.privateKey), 'card-mismatch'],
])('a document is rejected if it %s', async (_, given, code) => {
  await expect(verifier.verify(given, CLAIMS)).rejects.toMatchObject({ code });
});

it('keys of other tools work, but neither a shared secret nor the wrong half of a pair', async () => {
  const pair = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const [privateKey, publicKey] = [pair.privateKey, pair.publicKey].map((key) => ({
    ...key.export({ format: 'jwk' }),
    alg: 'ES256',
    operator: 'acme',
  }));
  const other = await createVerifier([publicKey!]);
  expect(await other.verify(await signCard(CLAIMS, privateKey!))).toEqual(CLAIMS);

  const invalid = { code: 'invalid-key' };
  for (const alg of ['HS256', 'EdDSA']) {
    const shared = { kty: 'oct', k: 'c2VjcmV0', alg, operator: 'acme' };
    await expect(createVerifier([shared])).rejects.toMatchObject(invalid);
  }
  await expect(createVerifier([acme.privateKey])).rejects.toMatchObject(invalid);
  await expect(signCard(CLAIMS, acme.publicKey)).rejects.toMatchObject(invalid);
});

it('parseKeys reads a key set or one key on each line, and quotes no damaged key', () => {
  const keys = [acme.publicKey, rival.publicKey];
  expect(parseKeys(JSON.stringify({ keys }, null, 2))).toEqual(keys);
  expect(parseKeys(keys.map((key) => `${JSON.stringify(key)}\n`).join(''))).toEqual(keys);
  for (const text of ['', '{"keys":[]}', '{"d":secret']) {
    expect(() => parseKeys(text)).toThrow(/^(?!.*secret)expected/);
  }
});
