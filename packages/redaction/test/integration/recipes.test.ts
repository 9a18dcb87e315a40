// Runs the README's recipes as they're printed, with the real libraries.
import '@aepkit/testkit/home-guard';

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';

import { expect, it } from 'vitest';

const SECRET = '[REDACTED:secret]';
const folder = new URL('../..', import.meta.url);
const readme = readFileSync(new URL('README.md', folder), 'utf8');

/** Runs the program under a heading, and then `more`. Returns what they print. */
async function runRecipe(heading: string, more = ''): Promise<string> {
  const [, program] = /^```js\n([^]*?)^```$/m.exec(readme.split(`### ${heading}\n`)[1]!)!;
  const args = ['--input-type=module', '--eval', program! + more];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: folder });
  return stdout;
}

const parseLines = (output: string): unknown[] =>
  output
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as unknown);

const LOG_ERROR = "logger.error(new Error('cannot reach redis://kim:maple-42@cache'));";
const CHILD = "logger.child({ apiKey: 'tiger-42' })";

it("the pino recipe redacts messages, members, a child's bindings and errors", async () => {
  const output = await runRecipe(
    'pino',
    `${CHILD}.info({ user: 'kim' }, 'retrying with token=rose-42'); ${LOG_ERROR}`,
  );
  expect(parseLines(output)).toMatchObject([
    { password: SECRET },
    { apiKey: SECRET, user: 'kim', msg: `retrying with token=${SECRET}` },
    { err: { message: `cannot reach redis://kim:${SECRET}@cache` } },
  ]);
  expect(output).not.toContain('-42');
});

it("the winston recipe redacts messages, members, a child's bindings and errors", async () => {
  const output = await runRecipe(
    'winston',
    `${CHILD}.info('retrying with token=rose-42', { user: 'kim' }); ${LOG_ERROR}`,
  );
  expect(parseLines(output)).toMatchObject([
    { password: SECRET },
    { apiKey: SECRET, user: 'kim', message: `retrying with token=${SECRET}` },
    { message: `cannot reach redis://kim:${SECRET}@cache` },
  ]);
  expect(output).not.toContain('-42');
});

it('the OpenTelemetry recipe redacts attributes, events and the status, and keeps routes', async () => {
  const output = await runRecipe(
    'OpenTelemetry',
    `const failed = provider.getTracer('shop').startSpan('GET');
    failed.recordException(new Error('bad token=lily-42'));
    failed.setStatus({ code: 2, message: 'bad token=maple-42' }).end();`,
  );
  expect(output).toContain(`'url.full': 'https://shop.example/?token=${SECRET}'`);
  expect(output).toContain("'http.route': '/home/settings'");
  expect(output).toContain(`'exception.message': 'bad token=${SECRET}'`);
  expect(output).toContain(`message: 'bad token=${SECRET}'`);
  expect(output).not.toContain('-42');
});

it("the winston recipe leaves the caller's object alone, and prints no secret in a name", async () => {
  const output = await runRecipe(
    'winston',
    `const record = { message: 'login', password: 'lily-42', 'redis://kim:maple-42@cache': 1 };
    logger.info(record);
    console.log(record.password.length);`,
  );
  expect(output.trimEnd().split('\n')).toContain('7');
  expect(output).not.toContain('-42');
});
