// Examples that people write don't show what a guess about code costs: one that looked safe let 15
// of 600 random secrets through.
import { createHash } from 'node:crypto';

import { expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';

const redactor = createRedactor();
const ALPHANUMERIC = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';

/** Returns the same random strings in every run. */
function generate(alphabet: string, length: number, count = 50): string[] {
  return Array.from({ length: count }, (_, seed) => {
    const bytes = createHash('shake256', { outputLength: length }).update(`${seed}`).digest();
    return Array.from(bytes, (byte) => alphabet[byte % alphabet.length]).join('');
  });
}

const KEYS = [
  ...generate(ALPHANUMERIC, 32),
  ...generate('0123456789abcdef', 32),
  ...generate(`${ALPHANUMERIC}+/`, 40),
  ...generate(ALPHANUMERIC, 400),
];
const PASSWORDS = [...generate(ALPHANUMERIC, 12), ...generate(`${ALPHANUMERIC}!@#%^*`, 16)];

/** Returns the secrets of which eight characters in a row survive in the place of `§`. */
function findLeaks(place: string, secrets: readonly string[]): string[] {
  return secrets.filter((secret) => {
    const output = redactor.text(place.replace('§', secret));
    return Array.from(secret.slice(7), (_, at) => secret.slice(at, at + 8)).some((part) =>
      output.includes(part),
    );
  });
}

it.each([
  'accessToken: §',
  '{ accessToken: §, next: 1 }',
  'GH_TOKEN=§ npm test',
  'secretKey: §',
  'connect(secret_key=§)',
  'DB_PASS = §',
  'Authorization: Basic §',
  '<privateKey>§</privateKey>',
  '- name: API_KEY\n  value: §',
  'machine h login kim password §',
  'db:5432:shop:kim:§',
  'mysql -p§ shop',
  'postgres://kim:§@db/shop',
  'kind: Secret\ndata:\n  a: §',
  '- textbox "Password" [ref=e5]: §',
])('removes every generated key and password from %j', (place) => {
  expect(findLeaks(place, [...KEYS, ...PASSWORDS])).toEqual([]);
});

it.each(['key: §', 'MAPS_KEY=§', 'const salt = "§";', 'Use the token § for now'])(
  'removes every generated key from %j, where the name says less',
  (place) => {
    expect(findLeaks(place, KEYS)).toEqual([]);
  },
);

const WORD = `${ALPHANUMERIC}_`;
const BASE64_STARTS = 'ABSK bedrock-api-key- SWMTKN- SWMKEY- whsec_ fm1_ fm2_ fo1_ fo2_'.split(' ');

// Punctuation can break a token into short words, so each format is drawn at its shortest.
it.each<[start: string, alphabet: string, length: number]>([
  ...BASE64_STARTS.map((start): [string, string, number] => [start, `${WORD}+/=-`, 20]),
  ['00D5g000004Hq7X!', `${WORD}.`, 30],
  ['5Aep861', `${WORD}.`, 30],
  ['st.prod.', `${WORD}.`, 30],
  ['xoxe.xoxp-', `${WORD}-`, 10],
  ['Mq7Gw2ZtK9vXb4LmR1sYc8P.nH5dJf.', `${WORD}-`, 27],
  ['patq7Gw2ZtK9vXb4L.', '0123456789abcdef', 40],
  ['123456:AA', `${WORD}-`, 30],
  ['q7Gw2ZtK9vXb4L.atlasv1.', `${WORD}-`, 60],
  ['k.T8Q~', `${WORD}.~-`, 30],
])('removes thousands of generated tokens that start with %s', (start, alphabet, length) => {
  const tokens = generate(alphabet, length, 2000).map((rest) => start + rest);
  const isRemoved = (token: string) =>
    redactor.text(`Use ${token} here`) === 'Use [REDACTED:secret] here';
  expect(tokens.filter((token) => !isRemoved(token))).toEqual([]);
});
