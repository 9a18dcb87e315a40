import { describe, expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';
import { example } from './examples.js';

const R = '[REDACTED:secret]';
const P = '[REDACTED:pii]';
const { text } = createRedactor();

describe('a redacted string', () => {
  it('has secrets, configured values, home folders and personal data replaced in this order [B-193]', () => {
    const ordered = createRedactor({ secretValues: ['/home/alice', 'bob@example.com'] });
    expect(ordered.text('password=carol@example.com')).toBe(`password=${R}`);
    expect(ordered.text('token: /home/carol/x')).toBe(`token: ${R}`);
    expect(ordered.text('in /home/alice/x and /home/carol/x')).toBe(`in ${R}/x and ~/x`);
    expect(ordered.text('bob@example.com, carol@example.com')).toBe(`${R}, ${P}`);
    expect(ordered.text('https://u:pw@example.com')).toBe(`https://u:${R}@example.com`);
  });

  it('has no PEM block of any label [B-194]', () => {
    for (const label of [
      'RSA PRIVATE KEY',
      'PRIVATE KEY',
      'CERTIFICATE',
      'OPENSSH PRIVATE KEY',
      'PGP PRIVATE KEY BLOCK',
    ]) {
      expect(
        text(`a\n-----BEGIN ${label}-----\nMIIEpAIBAAKCAQEA\n+/=x\n-----END ${label}-----\nb`),
      ).toBe(`a\n${R}\nb`);
    }
  });

  it('has no key id of AWS wherever it stands [B-195]', () => {
    const { text: key } = example('AKIA{u16}');
    for (const [before, after] of [
      ['', ''],
      ['x', '.'],
      ['FOO_', '_BAR'],
      ['7', ' '],
    ]) {
      expect(text(`${before}${key}${after}`)).toBe(`${before}${R}${after}`);
    }
    expect(text(key.slice(0, -1))).toBe(key.slice(0, -1));
  });

  it('has no token after `Bearer`, and after `bearer` none of eight or more characters [B-196, T-227]', () => {
    expect(text('Authorization: Bearer abc.def-ghi')).toBe(`Authorization: Bearer ${R}`);
    expect(text("curl -H 'Authorization: Bearer a' x")).toBe(
      `curl -H 'Authorization: Bearer ${R}' x`,
    );
    expect(text('bearer abcdefgh, BEARER q7Gw2ZtK')).toBe(`bearer ${R}, BEARER ${R}`);
    expect(text('bearer abcdefg')).toBe('bearer abcdefg');
  });

  it('has no value after the key words of the specification and keeps the words [B-197, T-226]', () => {
    for (const word of [
      'password',
      'passwd',
      'secret',
      'api_key',
      'api-key',
      'apikey',
      'token',
      'DB_PASSWORD',
      'Token',
    ]) {
      for (const separator of ['=', ':', ' = ', ' : ', '=\t', ':\n  ']) {
        expect(text(`${word}${separator}v`)).toBe(`${word}${separator}${R}`);
      }
    }
    const floor = /(?:password|passwd|secret|api[_-]?key|token)\s*[=:]\s*(\S+)/gi;
    for (const input of [
      'token::new',
      'secret=a,b',
      'token:x)',
      'a token: it is',
      'api_key=(a',
      'passwd: [x',
      'secret:{"a":1}',
      'token=}',
      'password=.',
    ]) {
      for (const [, value] of text(input).matchAll(floor)) expect(value).toContain(R);
    }
  });

  it('has no code after those key words either [B-197]', () => {
    expect(text('const token = await read();')).toBe(`const token = ${R} read();`);
    expect(text('function login(password: string) {')).toBe(`function login(password: ${R}) {`);
    expect(text('token: ${{ secrets.TOKEN }}')).toBe(`token: ${R} secrets.TOKEN }}`);
  });

  it('keeps a type or a reference after a spelling that the specification does not match', () => {
    for (const input of [
      'GH_TOKEN: ${{ secrets.GH_TOKEN }}',
      'interface Login { accessToken: string }',
      'const nextToken = await read();',
    ]) {
      expect(text(input)).toBe(input);
    }
    expect(text('accessToken: strings')).toBe(`accessToken: ${R}`);
  });

  it('has no JSON Web Token [B-198]', () => {
    expect(text(example('see eyJhbGci.eyJzdWIi.c2ln.').text)).toBe(`see ${R}.`);
    expect(text('xeyJa.b.c')).toBe(`x${R}`);
  });

  it('has no configured value, however it is written [B-199]', () => {
    const named = createRedactor({
      secretValues: ['pa"ss/w\\o&rd', 'two\nlines', 'hunter2x', 'hunter2xyz', 'abc', '', 'secret'],
    });
    for (const form of [
      'pa"ss/w\\o&rd',
      'pa\\"ss/w\\\\o&rd',
      'pa%22ss%2Fw%5Co%26rd',
      'pa&quot;ss/w\\o&amp;rd',
      'two\nlines',
      'two\\nlines',
      'hunter2xyz',
    ]) {
      expect(named.text(`x${form}y`)).toBe(`x${R}y`);
    }
    expect(named.text(`abc ${R}`)).toBe(`abc ${R}`);
  });

  it('has ~ for home folders, but only for whole folder names [B-200, T-229]', () => {
    const own = createRedactor({ homes: ['/srv/people/al', '/root/'] });
    expect(
      own.text('/srv/people/al/x /srv/people/alice /root/.ssh /rootfs x/root /srv/people/al.'),
    ).toBe('~/x /srv/people/alice ~/.ssh /rootfs x/root ~.');
    expect(text('/home/bob/x and /Users/Eve/y and C:\\Users\\Ann\\z')).toBe('~/x and ~/y and ~\\z');
  });

  it('has ~ for a configured home folder with a space, whatever the case of its drive letter', () => {
    const own = createRedactor({ homes: ['C:\\Users\\Jo Ann'] });
    expect(own.text('c:\\Users\\Jo Ann')).toBe('~');
  });

  it('has ~ for a configured home folder with either form of its accents', () => {
    const own = createRedactor({ homes: ['/srv/zo\u00eb'] });
    expect(own.text('/srv/zoe\u0308/shop')).toBe('~/shop');
  });

  it('has ~ for a home folder in another script, and leaves other text alone', () => {
    const own = createRedactor({ homes: ['/дом/иван', '/дом/a'] });
    expect(own.text('Hello, a world in /дом/иван/shop.')).toBe('Hello, a world in ~/shop.');
  });

  it('has ~ for other forms of a configured home folder', () => {
    const own = createRedactor({ homes: ['/srv/kim.lee', '/root'] });
    for (const [input, output] of [
      ['projects/-srv-kim-lee-shop', 'projects/~-shop'],
      ['projects/srv-kim-lee-shop', 'projects/~-shop'],
      ['cc -I/srv/kim.lee/include', 'cc -I~/include'],
      ['vscode://file/srv/kim.lee/a', 'vscode://file~/a'],
      ['Z:\\srv\\kim.lee\\a', 'Z:~\\a'],
      ['cd ~kim.lee/shop', 'cd ~/shop'],
      ['x --root srv-kim-leeds', 'x --root srv-kim-leeds'],
    ] as const) {
      expect(own.text(input)).toBe(output);
    }
  });

  it('has no secret of a process whose arguments are separated by NUL', () => {
    expect(text('mysql\0-uroot\0-ptoor\0shop')).toBe(`mysql\0-uroot\0-p${R}\0shop`);
    expect(text('sync^@--token^@abc^@-v')).toBe(`sync^@--token^@${R}^@-v`);
  });

  it('has no e-mail address or telephone number unless `pii` is false [B-201, B-202]', () => {
    expect(text('<bob@example.com>, +1 415 555 2671')).toBe(`<${P}>, ${P}`);
    expect(
      createRedactor({ pii: false }).text('bob@example.com +1 415 555 2671 token=x /home/bob'),
    ).toBe(`bob@example.com +1 415 555 2671 token=${R} ~`);
  });

  it('keeps versions and counts, and labels secrets only once [T-231]', () => {
    for (const input of [
      '1.2.3.4',
      '1787412345678',
      '512 256 1024',
      '2026-11-30 12:30:00',
      'v2.10.3 of 2,000,000',
    ]) {
      expect(text(input)).toBe(input);
    }
    expect(text('password=+14155552671')).toBe(`password=${R}`);
  });

  it('keeps colours and invisible characters, but they hide no secret', () => {
    expect(text('\u001b[32mok\u001b[0m /home/al/x')).toBe('\u001b[32mok\u001b[0m ~/x');
    expect(text('\u001b[1mpassword\u001b[m=x1')).toBe(`\u001b[1mpassword\u001b[m=${R}`);
    expect(text(example('\u001b[1mghp_\u001b[m{a36}').text)).toBe(`\u001b[1m${R}`);
    expect(text('token\u200b=x1')).toBe(`token\u200b=${R}`);
  });

  it('keeps lone surrogates and pairs', () => {
    expect(text('\ud800 password=\udc00x \ud83d \u{1F600}')).toBe(
      `\ud800 password=${R} \ud83d \u{1F600}`,
    );
  });
});

describe('createRedactor', () => {
  it('removes tokens with configured prefixes', () => {
    const own = createRedactor({ tokenPrefixes: ['acme_'] });
    expect(own.text('acme_0123456789abcdef0123, acme_0123, xacme_9123456789abcdef0123')).toBe(
      `${R}, acme_0123, xacme_9123456789abcdef0123`,
    );
  });

  it.each([
    /EMP-\d{4}/,
    /EMP-\d{4}/g,
    /emp-\d{4}/iy,
    /(EMP|ID)-(?<secret>\d)\d{3}/,
    /(?:EMP-\d+)?/u,
  ])('removes every whole match of the pattern %s', (pattern) => {
    const own = createRedactor({ patterns: [pattern] });
    expect(own.text('\u{1F600} EMP-1234 and EMP-5678.')).toBe(`\u{1F600} ${R} and ${R}.`);
    expect(own.value({ id: 'EMP-1234', url: '/EMP%2D5678' })).toEqual({ id: R, url: `/${R}` });
    expect(pattern.lastIndex).toBe(0);
  });

  it('applies patterns to short strings and around JSON, but not to its own placeholders', () => {
    const own = createRedactor({ patterns: [/^x\d$/, /ID-\[\d+\]/, /(?<=pin )\S+/] });
    expect(own.value(['x1', 'see ID-[12] there'])).toEqual([R, `see ${R} there`]);
    expect(own.find(`pin ${R}`)).toEqual([]);
  });

  it('leaves home folders alone with `homes: false`, and says so on every derived redactor', () => {
    const own = createRedactor({ homes: false });
    expect(own.text('/home/settings token=x')).toBe(`/home/settings token=${R}`);
    expect(own.remembering().keepingPii().limitedTo(9).keepsHomes).toBe(true);
  });

  it.each([
    { patterns: /a/ },
    { patterns: ['a'] },
    { homes: true },
    { nmaes: [] },
    { secretValues: 'x' },
    { secretValues: [1] },
    { homes: [null] },
    { tokenPrefixes: ['a'] },
    { tokenPrefixes: ['a.*'] },
    { secretValues: ['x'.repeat(9000)] },
  ])('rejects invalid options: %#', (options) => {
    expect(() => createRedactor(options as never)).toThrow(/unknown option|must/);
  });
});
