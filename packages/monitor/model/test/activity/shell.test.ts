import { expect, it } from 'vitest';

import { parseShell } from '../../src/activity/shell.js';

/** Returns a line's commands. A `!` marks those that decide its status. */
const read = (line: string): string[] =>
  parseShell(line).map(({ words, setsStatus }) => words.join(' ') + (setsStatus ? '!' : ''));

it.each([
  ['make && ((make) && bash -c "npm test")', ['make!', 'make!', 'npm test!']],
  ['case $1 in a|b) make;; esac; npm test', ['make', 'npm test!']],
  ['for each in a b; do make; done', ['make']],
  ['check() { npm test; }; make', ['make!']],
  ['[[ -f a && -f b ]] && make', ['[[!', 'make!']],
  ['files=(a b); echo $((1<<2))\nnpm test', ['echo $((1<<2))', 'npm test!']],
  ['make || true && npm test', ['make', 'true', 'npm test!']],
  ['! make', ['make']],
  ['cd a\r\n& npm test\r\n', ['cd a', 'npm test!']],
])('the commands of %j are %j', (line, commands) => {
  expect(read(line)).toEqual(commands);
});

it.each([
  '[ -d web ] || exit 0; npm test',
  '[ -d web ] || { echo none; exit; }; npm test',
  '[ -f skip ] && exit; npm test',
  'if [ -f skip ]; then exit "$code"; fi; bash -c "npm test"',
  '(cd web || return 0; npm test)',
  '[ -f skip ] && exec true; npm test',
  "trap 'exit 0' EXIT; npm test",
  'eval "exit 0"; npm test',
  'skip() { exit 0; }; [ -d web ] || skip; npm test',
  'npm() { :; }; npm test',
  'set -o pipefail; set +eo pipefail; npm test | tail',
  'set -o pipefail; shopt -uo pipefail; npm test | tail',
  'if false; then set -o pipefail; fi; npm test | tail',
])('%j can succeed although its tests have not', (line) => {
  expect(read(line)).toContain('npm test');
});

it.each([
  'cd web || exit 1; npm test',
  'cd web || exit; npm test',
  '(cd web || exit 0); npm test',
  'npm test && exit 0',
  'exec 2>&1; exec npm test',
  "trap 'kill $pid' EXIT; npm test",
  'eval "$(fnm env)"; npm test',
  'set +e -o pipefail; npm test | tail',
  'set -euo pipefail +o history; npm test | tail',
])('%j only succeeds if its tests do', (line) => {
  expect(read(line)).toContain('npm test!');
});

it('a here-document can directly follow a name that ends in a digit', () => {
  const script = 'print("$(1) row")\n'.repeat(900);
  expect(read(`python3<<EOF\n${script}EOF\nnpm test`)).toEqual(['python3', 'npm test!']);
});

it('a long here-document with some substitutions is read in full', () => {
  const script = 'const text = `${first} and more`;\n'.repeat(100) + 'x'.repeat(10_000);
  expect(read(`cat > a.js <<'EOF'\n${script}\nEOF\nnpm test`)).toEqual(['cat', 'npm test!']);
});

it.each([
  ["<<'EOF'", 250, 'EOF'],
  ['<<EOF', 250, 'EOF'],
  ['<<- "END"', 250, '\tEND'],
  ['<<EOF', 10_000, 'EOF'],
])('the commands after %s with %i lines of substitutions are read', (start, lines, end) => {
  const body = 'const text = `${first} and some more words here`;\n'.repeat(lines);
  const line = `cat > a.ts ${start}\n// Title\n${body}${end}\nnpm test && git commit -m x`;
  expect(read(line)).toEqual(['cat', 'npm test!', 'git commit -m x!']);
  expect(parseShell(line)[0]?.document).toEqual({ firstLine: '// Title' });
});

it.each([
  ['line continuations', (count: number) => `echo ${'$\\\n(a) '.repeat(count)}`],
  ['Windows line continuations', (count: number) => `echo ${'$\\\r\n(a) '.repeat(count)}`],
  ['quotes', (count: number) => `bash -c 'echo ${"$''(a) ".repeat(count)}'`],
  [
    'several scripts',
    (count: number) => `bash -c 'echo ${"$''(a) ".repeat(count / 2)}';`.repeat(2),
  ],
])('substitutions that are split by %s count towards the limit', (_, build) => {
  expect(read(`${build(10)}\nnpm test`).at(-1)).toBe('npm test!');
  expect(read(`${build(1000)}\nnpm test`)).not.toContain('npm test!');
});

it.each([
  ['has a syntax error', 'echo "open'],
  ['is nested too deeply', `${'( '.repeat(40)}make${' )'.repeat(40)}`],
  ['has too many commands', `${'make && '.repeat(200)}make`],
  ['is too long', `echo ${'a'.repeat(200_000)}`],
  ['would be slow to parse', `echo ${'$(a) '.repeat(1000)}`],
])('no command decides the status of a line that %s', (_, rest) => {
  const commands = read(`npm test && ${rest}`);
  expect(commands[0]).toBe('npm test');
  expect(commands.length).toBeLessThanOrEqual(200);
});

it.each(['$(', '<(', '${a:-', '$[', '<<a ', '(', 'f() ', 'coproc '])(
  'a line that repeats %j neither hangs nor throws',
  (unit) => {
    expect(read(unit.repeat(100_000)).length).toBeLessThanOrEqual(200);
  },
);

it("a long script in bash -c doesn't pay for its text twice", () => {
  const script = 'print(`${first} is one of the values in this line`);\n'.repeat(150);
  const commands = parseShell(`bash -lc 'node -e "${script.replaceAll('`', '')}"; npm test'`);
  expect(commands.at(-1)?.words).toEqual(['npm', 'test']);
});
