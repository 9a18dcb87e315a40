import { expect, it } from 'vitest';

import { hidesQuestion, hidesText } from '../src/internal.js';

it.each([
  ['rm -rf /home/kim/data', 'rm -rf ~/data'],
  ['cd /home/kim', 'cd ~'],
  ['Delete /home/kim?', 'Delete ~?'],
  ['cp ~/a "/home/kim/b" --to=/home/kim', 'cp ~/a "~/b" --to=~'],
  [String.raw`"ls\n/home/kim/run"`, String.raw`"ls\n~/run"`],
  ['open file:///home/kim/a', 'open file://~/a'],
  ['PYTHONPATH=$PYTHONPATH:/home/kim/lib make', 'PYTHONPATH=$PYTHONPATH:~/lib make'],
  ['PATH="${PATH}:/home/kim/bin" make', 'PATH="${PATH}:~/bin" make'],
  ['删除/home/kim。', '删除~。'],
])("~ for the agent's own home hides nothing: %s", (original, shown) => {
  expect(hidesText(original, shown, '/home/kim')).toBe(false);
  expect(hidesText(original, shown, '/home/kim/')).toBe(false);
  expect([hidesText(original, shown), hidesText(original, shown, '/')]).toEqual([true, true]);
});

it.each([
  ['rm -rf /home/bob/data', 'rm -rf ~/data'],
  ['rm /home/index.html', 'rm ~'],
  ['rm /home/kimberly/a', 'rm ~/a'],
  ['rm /home/kim.bak/a', 'rm ~.bak/a'],
  ['rm -r /home/kim*', 'rm -r ~*'],
  ['rm /backup/home/kim/a', 'rm /backup~/a'],
  ['rm /var/home/kim/a', 'rm ~/a'],
  ['rm /Home/Kim/a', 'rm ~/a'],
  ['mv /home/kim/a /home/bob/a', 'mv ~/a ~/a'],
  ['make DEST_PATH=db:/home/kim/a', 'make DEST_PATH=db:~/a'],
  ['scp a ${HOST}:/home/kim/a', 'scp a ${HOST}:~/a'],
  ['scp a "$HOST":/home/kim/a', 'scp a "$HOST":~/a'],
  ['scp a [::1]:/home/kim/a', 'scp a [::1]:~/a'],
  ['scp a db:/home/kim/a', 'scp a db:~/a'],
  [String.raw`rm /home/kim\ 2/a`, String.raw`rm ~\ 2/a`],
  [String.raw`"rm /home/kim\\ 2"`, String.raw`"rm ~\\ 2"`],
  ['pay 100', 'pay ***'],
])('any other change hides something: %s', (original, shown) => {
  expect(hidesText(original, shown, '/home/kim')).toBe(true);
  expect(hidesText(original, original, '/home/kim')).toBe(false);
});

it('a home on Windows counts with either slash, in any case, and in JSON text', () => {
  const home = String.raw`C:\Users\Kim (work)`;
  expect(hidesText(String.raw`"C:\\Users\\Kim (work)\\a"`, String.raw`"~\\a"`, home)).toBe(false);
  expect(hidesText('type c:/users/kim (work)/a', 'type ~/a', home)).toBe(false);
  expect(hidesText(String.raw`D:\Users\Kim (work)\a`, String.raw`~\a`, home)).toBe(true);
});

it("a question's labels count as much as its prompt, but its context doesn't", () => {
  const options = [{ id: 'a', label: 'Use /home/kim/a' }];
  const hides = (more: object) =>
    hidesQuestion({ options, context: { a: 1 } }, { prompt: 'a default', ...more }, '/home/kim');
  expect(hides({ options: [{ label: 'Use ~/a', id: 'a' }] })).toBe(false);
  expect(hides({ options: [{ id: 'a', label: 'a' }] })).toBe(true);
  expect(hides({ options: [{ id: 'a' }] })).toBe(true);
  expect(hides({ options: [...options, ...options] })).toBe(true);
  expect(hides({})).toBe(true);
});
