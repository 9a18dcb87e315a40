import { expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';
import { example } from './examples.js';

const SECRET = '[REDACTED:secret]';
const redactor = createRedactor();

it.each(
  Object.entries({
    'a line of spaces in YAML': 'stringData:\n  a: ⟦x⟧\n  \n  url: ⟦tiger⟧',
    'many blank lines in YAML': `stringData:${'\n'.repeat(12)}  url: ⟦tiger⟧`,
    'an unindented YAML comment': 'stringData:\n  a: ⟦x⟧\n#  b: y\n  url: ⟦tiger⟧',
    'a comment after stringData': 'stringData: # plain\n  url: ⟦tiger⟧',
    'a sentence in a list': 'Secrets:\n- never commit them: use a vault',
    'a password under the name of an account': '{"passwords":{"app_user":"⟦tiger⟧"}}',
    'a patch that removes a patch header':
      '*** Begin Patch\n*** Update File: a\n@@\n-u=a%3Fpassword%3D⟦tigerq⟧\n++ x\n-*** Begin Patch\n*** End Patch',
    'two keystores': 'keytool -importkeystore -srcstorepass ⟦tiger⟧ -destkeypass ⟦lily⟧',
    'a new keystore password': 'keytool -storepasswd -new ⟦tiger⟧ -storepass ⟦lily⟧',
    'a heading after a YAML key': 'passwords:\n# Steps\n- install',
    'a blank first line in a block scalar': 'password: |\n\n  ⟦tiger⟧\nnext: 1',
    'a comment before a block scalar': 'password: | # rotated\n  ⟦tiger⟧\nnext: 1',
    'both indicators of a block scalar': 'password: |2-\n  ⟦tiger⟧\nnext: 1',
    'a list of metadata': "passwords = { scopes: [{ type: 'a' }, 'read'] }",
    'a name after an object': "secrets = [{ mount: '/a' }, 'certificate']",
    'an indented line in a token file': '  ci all ⟦{a24}⟧',
    'a short last line in a PuTTY key': 'Private-Lines: 2\n⟦{a64}\nAbc=⟧\nPrivate-MAC: 1',
    'a quoted cookie': 'Cookie: ⟦theme="dark"; sid=tiger⟧',
    'an empty cookie in a quoted header': 'curl -H "Cookie: ⟦a=⟧" -H "Accept: text/html"',
    'JSON in a cookie': 'Cookie: ⟦state={"name":"A B"}; sid=tiger⟧\nAccept: */*',
    'JSON in a quoted cookie header': `curl -H 'Cookie: ⟦state={"name":"A B"}; sid=tiger⟧' -v`,
    'quoted cookies in a log line': '"GET /" 200 Cookie: ⟦a=""; b="/x=="; c={"d":0}; sid=tiger⟧',
    'an apostrophe in a Digest header': `Authorization: Digest ⟦username*=UTF-8''kim, response="tiger"⟧`,
    'capitals in a here-document': 'gh secret set KEY <<EOF\n⟦one\nABCDEF\ntiger⟧\nEOF\nls',
    'a lowercase delimiter': "gh secret set KEY <<-'end-1'\n⟦\ttiger⟧\n\tend-1\nls",
    'an escaped delimiter': 'gh secret set KEY <<\\EOF\n⟦tiger⟧\nEOF\nls',
    'an empty here-document': 'gh secret set KEY <<EOF\nEOF\nls',
    'a here-document that was cut off': 'gh secret set KEY <<EOF\n⟦one\ntiger⟧',
    'a nested here-document': 'ssh host <<A\ngh secret set KEY <<B\n⟦tiger⟧\nB\nls\nA',
    'the lines after a here-string': 'op signin <<< ⟦tiger⟧\nls\nmake',
    'a password that ends the user name': 'http -a superadmin:⟦admin⟧ h',
    'a group that equals the user': 'docker run -unode:node -u="www-data:www-data" app',
    'a blank first line in a here-document': 'gh secret set KEY <<EOF\n⟦\ntiger⟧\nEOF',
    'a here-document with CRLF': 'gh secret set KEY <<EOF\r\n⟦tiger⟧\r\nEOF\r\nls',
    'a name that ends in an acronym': '{"wifiPSK":"⟦tiger⟧"}',
    'a name that starts with an acronym': 'DBPass = "⟦tiger⟧"',
    'escapes in a patch':
      '*** Begin Patch\n*** Add File: a\n+    next: %70assword%3D⟦tiger⟧\n*** End Patch',
    'OTLP headers for one signal': 'OTEL_EXPORTER_OTLP_TRACES_HEADERS=⟦x-team=tiger⟧ node',
    'secret settings as JSON keys':
      '{"OTEL_EXPORTER_OTLP_HEADERS":"⟦x-team=tiger⟧","AEP_NOTIFY_WEBHOOK":"⟦http://h/x⟧","notify_slack":"on"}',
    'a doubled quote in YAML': "password: '⟦it''s a tiger⟧'\nuser: kim",
    'an apostrophe in a here-string': "chpasswd <<<'⟦one\nit'\\''s\ntiger⟧'\nls",
    'a delimiter that starts with a digit': 'chpasswd <<1EOF\n⟦tiger⟧\n1EOF\nls',
    'a shift in code': 'const auth = 1 << 2;\nconst next = 1;',
    'a redacted here-document that was cut off': `chpasswd <<EOF\n${SECRET}\nchpasswd <<EOF\n⟦tiger⟧\nEOF`,
    'an empty JSON key': '{"passwords":{"user":{"":"⟦tiger⟧"}}}',
    'empty JSON containers with spaces': '{"password": [ ], "token": {\n}}',
    'a line added after a removed one':
      '*** Begin Patch\n@@\n-password: ⟦x⟧\n+  image: nginx\n*** End Patch',
    'a ConfigMap next to a Secret':
      'kind: ConfigMap\ndata:\n  a: b\n---\nkind: Secret\r\ndata:\r\n  a: ⟦Yg==⟧\r\ntype: Opaque',
    'line numbers in a Secret': '  1→kind: Secret\n  2→data:\n  3→  user: ⟦a2lt⟧\n  4→type: Opaque',
    'a quoted pair': '> - Name: DB_PASSWORD\n>   Value: ⟦tiger⟧',
    'a password field with a placeholder':
      '- textbox "Password" [ref=e5]:\n  - /placeholder: Enter it\n  - text: ⟦tiger lily⟧\n- button "Go"',
    'a JSON list of tokens in code': 'tokens = ["if", "⟦{a32}⟧"]',
    'an argument list on several lines': '[\n  "mysql",\n  "-uroot",\n  "-p⟦tiger⟧"\n]',
    'two pipes on one line': 'echo ⟦tiger⟧ | sudo -S ls; echo ⟦lily⟧ | sudo -S id',
    'a second command': 'mysql -p⟦ti;ger⟧ shop && mkdir -pv out',
    'a name between two parts of a value': 'secretKey = "⟦a⟧" + f(x) + "b"; token=⟦c⟧',
    'a long value on the next line': 'privateKey:\n  ⟦{a99}{a99}{a99}⟧\nnext: 1',
    'an empty argument': '["--password",""]',
  }),
)('redacts just the secrets around %s', (_, line) => {
  const { text, redacted } = example(line);
  expect(redactor.text(text)).toBe(redacted(SECRET));
  expect(redactor.text(redacted(SECRET))).toBe(redacted(SECRET));
});

it.each(['Zq8{}x!Lm3', 'Zq8#[7]Lm3', '{"u":"bob","p":"tiger"}'])(
  'redacts the configured secret %s, which contains JSON',
  (secret) => {
    const configured = createRedactor({ secretValues: [secret] });
    expect(configured.text(`use ${secret} now`)).toBe(`use ${SECRET} now`);
    expect(configured.text(JSON.stringify([secret]))).toBe(`["${SECRET}"]`);
    expect(configured.value({ note: secret })).toEqual({ note: SECRET });
  },
);

it('does not cut JSON or a placeholder that resembles a configured secret', () => {
  const text = `[1,2,3,4] ${SECRET}`;
  expect(createRedactor({ secretValues: ['[1,2', '3,4]', 'secret'] }).text(text)).toBe(text);
});

it('does not report the number of a repeated key as a finding', () => {
  expect(redactor.find('{"a@b.io":1,"c@d.io":2}').map(({ kind }) => kind)).toEqual(['pii', 'pii']);
});

it('learns a value whose key follows a line with another credential name', () => {
  const session = redactor.remembering();
  session.learn('token_ttl: 60\npassword:\n  tiger-42x\n');
  expect(session.text('Use tiger-42x')).toBe(`Use ${SECRET}`);
});

it('rejects a `pii` option that would turn redaction off by accident', () => {
  expect(() => createRedactor({ pii: null } as never)).toThrow(TypeError);
});
