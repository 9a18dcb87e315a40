import fc from 'fast-check';
import { expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';
import { example } from './examples.js';

const redactor = createRedactor();
const SECRET = '[REDACTED:secret]';

const PLACEHOLDERS = [
  '...',
  '********',
  'xxxx-xxxx',
  '<your-key>',
  '${db.key}',
  '{{vault_key}}',
  '{password}',
  '%s',
  '$db_password',
  'YOUR_API_KEY',
  'paste-key-here',
];
/** Each `§` is a place that an optional rule watches. */
const OPTIONAL_PLACES = [
  'sync --source-token § as before',
  'SECRET_KEY=§',
  'DB_PASS="§"',
  'privateKey: "§"',
  'curl -u me:§ h',
  'mysql shop -p§',
  'redis://me:§@h',
  'Authorization: Basic §',
  'client.setPassword("§")',
];

it.each(OPTIONAL_PLACES)('%j keeps a placeholder, but no secret that starts like one', (place) => {
  for (const placeholder of PLACEHOLDERS) {
    const text = place.replace('§', placeholder);
    expect(redactor.text(text)).toBe(text);
  }
  for (const secret of ['xxxTiger42', 'your_key_4f9a1c', '%sTiger42']) {
    expect(redactor.text(place.replace('§', secret))).toBe(place.replace('§', SECRET));
  }
});

it('the required names lose any value, even a placeholder or code [B-197]', () => {
  fc.assert(
    fc.property(
      fc.constantFrom('', '    if ', 'const ', 'open(', '--- ', 'db_'),
      fc.constantFrom('password', 'passwd', 'secret', 'api_key', 'api-key', 'apikey', 'token'),
      fc.constantFrom('=', ': ', ' = ', ':\n    '),
      fc.constantFrom(...PLACEHOLDERS.slice(2), 'user_token', 'self.key', 'None', '1', 'The key'),
      (before, name, sign, value) => {
        expect(redactor.text(before + name + sign + value)).toContain(name + sign + SECRET);
      },
    ),
    { numRuns: 1000 },
  );
});

it.each([
  ['--- PASS: TestCart_Retry403KeepsItems (0.00s)', 'PASS: ⟦Test1234!⟧'],
  ['PASS: tests/utf8-input.sh', 'DB_PASS: ⟦TestCart_Retry403KeepsItems⟧'],
  ['if token == "lambda":', 'if token == "⟦letmein⟧":'],
  ['elif token == 0x0f:', 'if token == "⟦{a20}⟧":'],
  ['    if purpose == CLIENT_AUTH:⏎        context = None', 'CLIENT_AUTH:⏎  ⟦swordfish⟧'],
  ['class Credential:⏎    """A name and its key."""', 'credential:⏎    "⟦a b⟧"'],
  ['    for item in secrets:⏎        send2(item)', '  if asked, use the passcode:⏎    ⟦swordfish⟧'],
  ['list.filter(token => token.type === 1)', "new(token => '⟦abc⟧')"],
  ['get(url, { Authorization: authHeader })', 'const authorization = "Basic ⟦dXNlcjpwYXNz⟧";'],
  ['const key = "app.settings.v2.sidebar"', 'const key = "⟦ThisIsMy32CharacterLongSecretKey⟧"'],
  ['DB_PASS=$root_pass', "DB_PASS='⟦$uperSecret⟧'"],
  ['␉passcode = read(path)', '␉passcode = ⟦cn$XN(rD[n!d&xYJ⟧'],
  ['    pub private_key: Vec<u8>,', 'SECRET_KEY := ⟦my_secret_pass⟧'],
  ['  --password     Password for the registry', 'sync --password     ⟦swordfish⟧ -v'],
  ['The secret is 32-byte random data.', 'The secret is ⟦32-horses⟧.'],
  ['SECRET_KEY=⏎PORT=3000', 'SECRET_KEY=⏎⟦{a20}⟧'],
  ['archive.open(member, pwd=pwd)', 'Login(user=kim, pwd=⟦swordfish⟧)'],
  ['    signing_key = job.signing_key', 'signing_key = ⟦my_signing_key⟧'],
  ['    pwd = self.password.encode("utf-8")', '    passcode = str("⟦swordfish⟧")'],
  ['secretKey := derive256BitKey(salt)', 'secretKey: ⟦blue256HorseStaple⟧'],
  ["{'token': session.access_token}", "{'token': '⟦session.access_token⟧'}"],
  ["{'password': None}", "{'password': ⟦483920⟧}"],
  ['authorization = self.headers.get("authorization")', 'Authorization: Bearer ⟦self.token⟧'],
  ['privateKey: Required. The key in PEM format.', 'privateKey: ⟦Swordfish⟧ for now'],
  ["add_argument('--token', metavar='T')", "run('--token', '⟦abc=d⟧')"],
  ['`--token` cannot be combined with it', 'pass `--token` ⟦{a20}⟧'],
  ['the token Expired401ErrorHandler sees', 'the password ⟦Blue42HorseStaple⟧ works'],
  ['key: settings_panel_v2_collapsed', 'key: ⟦{a24}⟧'],
  ["SERVER_AUTH = '1.3.6.1.5.5.7.3.1'", "SERVER_AUTH = '⟦swordfish⟧'"],
  ['password: ⟦bool⟧ = False', 'password: ⟦str⟧ = "⟦swordfish⟧"'],
])('tells the harmless %s from %s', (...lines) => {
  for (const { text, redacted } of lines.map(example)) {
    expect(redactor.text(text)).toBe(redacted(SECRET));
  }
});
