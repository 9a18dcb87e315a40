import { launch } from '@aepkit/testkit';
import { expect, it } from 'vitest';

/** Runs a program whose first `failures` attempts fail, and returns what each attempt led to. */
async function attemptsOf(failures: number, code: string, body: string, isOptional = false) {
  const input = `
    import { createEmitter, TransportError } from '@aepkit/emitter';
    let attempts = 0;
    async function send(batch) {
      await new Promise(setImmediate);
      const isDown = ++attempts <= ${failures};
      console.log(isDown ? 'failed' : batch.at(-1).event.type);
      if (isDown) throw new TransportError('no', { retryable: true, code: '${code}' });
    }
    const transport = { send, isOptional: () => ${isOptional} };
    const emitter = createEmitter({ agent: 'a', transport, onLoss: () => console.log('lost') });
    const session = await emitter.session();
    ${body}`;
  const options = { args: ['--input-type=module'], cwd: import.meta.dirname, input };
  const { stdout } = await launch(process.execPath, options).exit;
  return stdout.trim().split('\n');
}

const TURN = "await session.run('go', () => 1);";

it('a program that ends during a retry still delivers its Events', async () => {
  expect(await attemptsOf(2, 'network', TURN)).toEqual(['failed', 'failed', 'run.finished']);
});

it('an uncaught error ends the program only after run.failed has arrived', async () => {
  const body = "await session.run('go', () => { throw new Error('no'); });";
  expect(await attemptsOf(1, 'network', body)).toEqual(['failed', 'run.failed']);
});

it.each([
  ['a refused token', 'unauthorized', false],
  ['a monitor that was never there', 'network', true],
])('%s gets one last attempt at exit', async (_, code, isOptional) => {
  expect(await attemptsOf(2, code, TURN, isOptional)).toEqual(['failed', 'failed', 'lost']);
});

it("Events that have missed a flush's own timeout don't delay the exit, but later ones do", async () => {
  const body = `${TURN} await emitter.flush({ timeoutMs: 0 });`;
  expect(await attemptsOf(1, 'network', body)).toEqual(['failed', 'lost']);
  expect((await attemptsOf(1, 'network', body + TURN)).at(-1)).toBe('run.finished');
});

it('a local emitter without a monitor retries neither for an error nor at exit', async () => {
  const input = `
    import { createLocalEmitter } from '@aepkit/emitter/local';
    let attempts = 0;
    const options = { unref: true, minBackoffMs: 60_000, onError: () => (attempts += 1) };
    const session = await createLocalEmitter({ agent: 'a', ...options }).session();
    await session.run('go', () => Promise.reject(new Error('no'))).catch(() => {});
    process.on('exit', () => console.log(attempts));`;
  const options = { args: ['--input-type=module'], cwd: import.meta.dirname, input };
  expect((await launch(process.execPath, options).exit).stdout).toBe('2\n');
});
