import { inspect } from 'node:util';

import { expect, it } from 'vitest';

import { createRedactor, SecretMemory, SessionSecrets } from '../src/index.js';

const redactor = createRedactor();
const SECRET = '[REDACTED:secret]';

it.each([
  'hunter2',
  'Tr0ub4dor&3',
  'p@ss/word',
  'xKqPzLmWvBnR',
  'correct-horse-battery-staple',
  'tiger lily window marble',
  'Sommer2024!',
  '!Welcome1',
  '/Ab3dK9xQ2mPz7Lw',
  's3cr3t-v4lue',
  'a3f9c2e17b4d8a60',
  'Grüße!2024',
  '3f2a1b4c-0d5e-4f60-8a7b-9c8d7e6f5a4b',
])('removes %s from later text, and only in its own session', (secret) => {
  const session = redactor.remembering();
  const later = `Sign in as admin with ${secret}.`;
  session.text(`DB_PASSWORD="${secret}"`);
  expect(session.text(later)).toBe(`Sign in as admin with ${SECRET}.`);
  expect(session.value([secret])).toEqual([SECRET]);
  expect(redactor.text(later)).toBe(later);
  expect(redactor.remembering().text(later)).toBe(later);
});

it.each([
  ['const token = await read();', 'await'],
  ['password: string', 'string'],
  ['password: Uint8Array', 'Uint8Array'],
  ['POSTGRES_PASSWORD=postgres', 'postgres'],
  ['password=admin', 'admin'],
  ['SECRET=development', 'development'],
  ['token=a1b2', 'a1b2'],
  ['password=123456', '123456'],
  ['password=********', '********'],
  ['token = req.body.token2', 'req.body.token2'],
  ['const token = user2Token;', 'user2Token'],
  ['token = createAccessTokenForUser', 'createAccessTokenForUser'],
  ['token = sha256(input)', 'sha256(input'],
  ['token: DEFAULT_ACCESS_TOKEN_NAME', 'DEFAULT_ACCESS_TOKEN_NAME'],
  ['TOKEN=$GITHUB_TOKEN', '$GITHUB_TOKEN'],
  ['secret: /run/secrets/db1', '/run/secrets/db1'],
  ['password: "This field is required"', 'This field is required'],
  ['token: token1', 'token1'],
  ['USE_AUTH=certificate', 'certificate'],
  ['TLS_SECRET=ingress', 'ingress'],
  ['GH_TOKEN=GITHUB_TOKEN', 'GITHUB_TOKEN'],
  ['API_KEY=sk-ant-...', 'sk-ant-'],
  ['invalid.token=Session expired', 'Session'],
  ['grep "^API_KEY=" .env.local', '.env.local'],
  ['postgres://django:django@db', 'django'],
  ['token = parse_v2_header', 'parse_v2_header'],
  ['const secret = derive256BitKey', 'derive256BitKey'],
  ['connect(PASSWORD=chosen_name)', 'chosen_name'],
  ['    if token:\n        utf8_reader = None', 'utf8_reader'],
  ['API_KEY=\nPORT=3000', 'PORT=3000'],
  ['API_KEY=your-openai-api-key-here', 'your-openai-api-key-here'],
  ['GH_TOKEN=response.token', 'response.token'],
  ['login(password: user2Word)', 'user2Word'],
  ['password: user2Word,\n', 'user2Word'],
  ['TOKEN=process.env.BOT', 'process.env.BOT'],
  ['postgres://app:password@db', 'password'],
])('after %s, ordinary text keeps %s', (found, word) => {
  const session = redactor.remembering();
  expect(session.text(found)).toContain(SECRET);
  expect(session.text(`see ${word} here`)).toBe(`see ${word} here`);
});

it.each([
  'REDACTED-1 sk-live… aaaaaaaa sk-ant- sk-ant-xxx',
  '~/db.pass /run/db1 /secret1 C:\\db.pass file://db --ask-1',
  '$DB_PASS2 $db_word #{db}-1 [hidden] %DB_PASS% #a1b2c3',
  'server.pem server.key server.crt db.json db.txt db.yaml db.toml app.env app.mjs',
  'v1.2.3 1.5e10 1024mb workspace:1 catalog:1',
  'test-key dummy-key fake-key access-key auth-key api-key secret-key refresh-key passwd',
  'secret testtoken changeme changeit replace-this generate default example sample placeholder',
  'unused testing development staging production localhost docker database',
  'postgresql mariadb mongodb rabbitmq elastic ollama',
  'string undefined missing present configured required optional enabled disabled success',
  'invalid expired hidden masked redacted bearer',
])('never remembers an ordinary value: %s', (values) => {
  const memory = new SecretMemory();
  for (const value of [...values.split(' '), 'swordfish']) memory.add(value);
  expect(memory.values()).toEqual(['swordfish']);
});

/** Returns what a session remembers of a secret whose place alone doesn't make it certain. */
function remembered(secret: string): string[] {
  const memory = new SecretMemory();
  redactor.remembering(memory).text(`password: "${secret}"`);
  return memory.values();
}

it("doesn't take the digits of a technical term for those of a password", () => {
  const algorithms = 'base sha utf oauth http md pbkdf argon aes rs ed ipv x uint float bytes';
  const products = 'python node postgres mysql redis ubuntu ec s v';
  const terms = `${algorithms} ${products}`.split(' ');
  expect(terms.flatMap((term) => remembered(`my-${term}64`))).toEqual([]);
  expect(remembered('my-tiger64')).toEqual(['my-tiger64']);
});

it("doesn't take a message for a passphrase", () => {
  const words = 'is are not the an be to of in or and for your must please this'.split(' ');
  expect(words.flatMap((word) => remembered(`blue horse ${word} staple`))).toEqual([]);
  expect(remembered('blue horse big staple')).toHaveLength(1);
  expect(remembered('blue horse staple')).toEqual([]);
  expect(remembered('blue tiger42')).toHaveLength(1);
});

it.each([
  'DB_PASSWORD=§',
  'LANG=C\r\nexport API_TOKEN="§" # staging',
  '     1\tLANG=C\n     2\tSMTP_PASS=§\n',
  '@@ -1 +1 @@\n-SECRET_KEY=\n+SECRET_KEY=§',
  '.env:3:jwt_secret=§',
  'DB_PASSWORD = §',
  'environment:\n  DB_PASSWORD: §\n',
  '{"env":{"DB_PASSWORD":"§"}}',
  'See [this](https://h/#access_token=§).',
  'spring.datasource.password=§',
  'DATABASE_URL=postgres://app:§@db/shop',
  'https://h/x?user=kim&password=§&page=2',
])('remembers the literal in %j, even one that looks like an identifier', (place) => {
  for (const secret of ['TestCart_Retry403KeepsItems', 'blueHorse', 'tiger.lily', 'swordfish']) {
    for (const method of ['text', 'value', 'learn'] as const) {
      const sessions = new SessionSecrets();
      redactor.remembering(sessions.of('one'))[method](place.replace('§', secret));
      // As when another thread takes over.
      const copy = new SessionSecrets();
      copy.addAll(sessions.entries());
      const later = redactor.remembering(copy.of('one')).text(`Use ${secret}.`);
      expect(later, method).toBe(`Use ${SECRET}.`);
    }
  }
});

it.each([
  ['Set the env var DB_PASSWORD: ', 'Zq81xkPw9'],
  ['Your final token: ', 'e944b09199c62bcf9418ad846dd0e4b'],
  ['auth_token: ', 'correct-horse-battery-staple'],
])('remembers the secret after %j, which only resembles code', (before, secret) => {
  const session = redactor.remembering();
  session.text(before + secret);
  expect(session.text(secret)).toBe(SECRET);
});

it.each([':false', 'null,1', '001babcd1'])("a planted password %s can't break JSON", (secret) => {
  const session = redactor.remembering();
  session.text(`DB_PASSWORD='${secret}'`);
  const value = { ok: false, list: [null, 1] };
  expect(session.value({ ...value, output: '\u001babcd1' })).toMatchObject(value);
});

it('remembers a configured secret that looks like an identifier', () => {
  const memory = new SecretMemory();
  createRedactor({ secretValues: ['blue_horse'] })
    .remembering(memory)
    .text('blue_horse');
  expect(memory.values()).toEqual(['blue_horse']);
});

it('leaves a password that is a word alone in longer words and in JSON keys', () => {
  const session = redactor.remembering();
  session.text('DB_PASSWORD=question');
  expect(session.value({ question: 'questionnaire', typed: 'question' })).toEqual({
    question: 'questionnaire',
    typed: SECRET,
  });
});

it('leaves a short secret alone inside another word', () => {
  const text = 'password=abc123 in commit 9fabc1234';
  expect(redactor.text(text)).toBe(`password=${SECRET} in commit 9fabc1234`);
});

it('removes a secret from the rest of its string or value, also before its name', () => {
  expect(redactor.text('use tiger-42: PASSWORD=tiger-42')).toBe(
    `use ${SECRET}: PASSWORD=${SECRET}`,
  );
  expect(redactor.value({ old: 'ti"ger\\42', password: 'ti"ger\\42' }).old).toBe(SECRET);
});

it('recognizes a secret with and without its escapes', () => {
  const session = redactor.remembering();
  session.text('postgres://app:p%40ss-w0rd@db/shop PASSWORD=n0t/so&safe');
  expect(session.text('p@ss-w0rd n0t%2Fso%26safe')).toBe(`${SECRET} ${SECRET}`);
  // Here the `n` belongs to a line break.
  expect(session.value('\n0t/so&safe')).toBe(SECRET);
});

it('learns from content that it does not redact', () => {
  const session = redactor.remembering();
  const file = `${'x\n'.repeat(1000)}  - name: DB_PASSWORD\n    value: tiger-42\nURL=a://b:lily-42@c`;
  session.learn({ file, nested: [{ api_key: 'maple-42' }] });
  expect(session.text('tiger-42 lily-42 maple-42')).toBe(`${SECRET} ${SECRET} ${SECRET}`);
});

it.each([
  'Authorization: Basic tiger-42x',
  'curl -H "X: Bearer tiger-42x"',
  'curl -u kim:tiger-42x example.com',
  'mysql -ptiger-42x shop',
])('learns the secret in the line %s of a file', (line) => {
  const session = redactor.remembering();
  session.learn(`#!/bin/sh\n${line}\n`);
  expect(session.text('Use tiger-42x')).toBe(`Use ${SECRET}`);
});

it('forgets the oldest secrets and sessions, and shows none when it is logged', () => {
  const memory = new SecretMemory();
  for (let index = 0; index < 300; index += 1) memory.add(`tiger-${index}-lily`);
  expect(memory.values()).toHaveLength(200);
  expect(memory.values().at(-1)).toBe('tiger-299-lily');
  expect(inspect(memory, { depth: 9 }) + JSON.stringify(memory)).not.toContain('tiger');

  const sessions = new SessionSecrets();
  sessions.of('first').add('tiger-42');
  for (let index = 0; index < 2000; index += 1) sessions.of(`empty ${index}`);
  expect(sessions.entries()).toEqual([['first', ['tiger-42']]]);
  for (let index = 0; index < 30; index += 1) sessions.addAll([[`${index}`, memory.values()]]);
  expect(sessions.entries()).toHaveLength(25);
});

it.each([
  [
    '@@ -1,2 +1,2 @@\n   - name: DB_PASSWORD\n-    value: tiger\n+    value: lily\n',
    `@@ -1,2 +1,2 @@\n   - name: DB_PASSWORD\n-    value: ${SECRET}\n+    value: ${SECRET}\n`,
  ],
  [
    '@@ -1 +1 @@\n password:\n-  tiger\n+  lily',
    `@@ -1 +1 @@\n password:\n-  ${SECRET}\n+  ${SECRET}`,
  ],
  ['A=1\0TOKEN=tiger\0LANG=C\0', `A=1\0TOKEN=${SECRET}\0LANG=C\0`],
  ['A=1^@SECRET_KEY=tiger^@LANG=C', `A=1^@SECRET_KEY=${SECRET}^@LANG=C`],
])('finds secrets across the lines of %j', (text, redacted) => {
  expect(redactor.text(text)).toBe(redacted);
});

it.each([
  { db_password: ['tiger and lily', 1, null] },
  { clientSecrets: [{ id: 1 }, 'tiger and lily'] },
  { env: ['DB_PASSWORD=a tiger', null] },
  { args: ['mysql', '-P', 3306, '-ptiger'] },
  { element: 'Password field', ref: 'e5', text: 'tiger' },
  { selector: 'input[type=password]', value: 'tiger' },
  { fields: [{ name: 'Your password', type: 'textbox', value: 'tiger' }] },
])('finds the secret in %j', (value) => {
  expect(JSON.stringify(redactor.value(value))).not.toContain('tiger');
});

it("a stranger can't add to someone else's secrets, or crowd out the owner's", () => {
  const sessions = new SessionSecrets();
  sessions.of('one').add('tiger-42');
  sessions.of('one', 'kim').add('lily-42');
  expect(sessions.entries('kim')).toEqual([['one', ['lily-42']]]);
  expect(sessions.entries('ki')).toEqual([]);
  for (let index = 0; index < 1100; index += 1) sessions.of(`${index}`, 'kim').add('maple-42');
  expect(sessions.entries()).toEqual([['one', ['tiger-42']]]);
});

it.each([
  [1100, 1],
  [30, 200],
])("a sender with %i sessions of %i secrets doesn't crowd out another's", (count, secrets) => {
  const sessions = new SessionSecrets();
  sessions.of('one', 'kim').add('lily-42');
  const values = Array.from({ length: secrets }, (_, index) => `maple-${index}-42`);
  for (let index = 0; index < count; index += 1) sessions.addAll([[`${index}`, values]], 'noisy');
  expect(sessions.entries('kim')).toEqual([['one', ['lily-42']]]);
  expect(sessions.entries('noisy')).toHaveLength(secrets === 1 ? 999 : 24);
});

it("doesn't remember the version of a dependency that is named like a credential", () => {
  const text = '"@shop/api-key": "workspace:*",\n"@shop/cart": "workspace:*"';
  expect(createRedactor().text(text)).toContain('"@shop/cart": "workspace:*"');
});

it('a listing with line numbers is no table of secrets', () => {
  const listing =
    '    41\t        or not next_token\n    42\t    ): return\n    44\t        job_id=operation.job_id,';
  expect(createRedactor().text(listing)).toBe(listing);
});

it('keeps the secrets of two callers that both got an empty memory for a session', () => {
  const sessions = new SessionSecrets();
  const [first, second] = [sessions.of('one'), sessions.of('one')];
  first.add('tiger-42');
  second.add('lily-42');
  expect(sessions.of('one').values()).toEqual(['tiger-42', 'lily-42']);
});
