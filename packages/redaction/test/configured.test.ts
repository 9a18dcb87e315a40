import { expect, it } from 'vitest';

import { createRedactor, type RedactorOptions } from '../src/index.js';
import { skim } from '../src/skim.js';
import { example } from './examples.js';

it.each([
  ['/work/kim/', '⟦/work/kim⟧/a ⟦\\work\\kim⟧ ⟦~kim⟧/a ⟦-work-kim⟧-a ⟦/work/kim⟧. mnt⟦/work/kim⟧'],
  ['/work/kim', '/work/kimberly /work/kim-lee /work/kim.lee -work-kimberly home-work-kim'],
  ['/work/kim', '⟦work-kim⟧'],
  ['/work/kim//', '⟦/work/kim⟧/a'],
  ['D:\\work\\kim', '⟦D:\\work\\kim⟧\\a ⟦d:\\work\\kim⟧ ⟦D:/work/kim⟧/a ⟦D--work-kim⟧-a'],
  ['/work/zoë', '⟦/work/zoë⟧ ⟦/work/zoe\u0308⟧'],
  ['/root', '⟦/root⟧/a a/root ~root -root'],
  ['/', '/ /a'],
  ['C:\\', 'C: C:\\a'],
])('a home of %s is found in each spelling, and nowhere else: %s', (home, line) => {
  const { text, redacted } = example(line);
  expect(createRedactor({ homes: [home] }).text(text)).toBe(redacted('~'));
});

it('finds a home of three characters if secrets are listed too', () => {
  expect(createRedactor({ homes: ['/home/al'], secretValues: ['blue'] }).text('~al')).toBe('~');
});

it.each<[RedactorOptions, string]>([
  [{ secretValues: [' blue\n', 'red'] }, '⟦blue⟧ red'],
  [{ secretValues: ['blue'] }, '⟦blue⟧'],
  [{ secretValues: ['blue', 'bluehorse'] }, '⟦bluehorse⟧'],
  [{ secretValues: ['a.b+c'] }, '⟦a.b+c⟧ axbbc'],
  [{ tokenPrefixes: ['acme_'] }, '⟦acme_{a16}⟧ acme_{a15} myacme_{x16}'],
  [{ patterns: [/b\d/iy] }, '⟦b1⟧ a ⟦B2⟧'],
  [{ patterns: [/b/] }, '⟦b⟧'],
])('redacts just what %o asks for', (options, line) => {
  const { text, redacted } = example(line);
  expect(createRedactor(options).text(text)).toBe(redacted('[REDACTED:secret]'));
});

it.each([
  ...['pass', 'pw', 'pwd', 'psk', 'key', 'salt', 'auth', 'Cookie'].map((name) => `my ${name}=a`),
  '"key" : a',
  'use Bearer a',
  'db://kim:a@host',
  'mysql -pa',
  'curl --user a',
])('skimming keeps the line %j and the next one', (line) => {
  expect(skim({ file: [`before\n${line}\nnext\nafter`] })).toBe(`${line}\nnext\n\n`);
});
