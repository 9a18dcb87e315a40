// A machine is a mount namespace with a boot id of its own, and a disk in an image file. The power
// is cut by copying that image, which has what reached the device and nothing that was only cached.
// The namespace ends with this process at the latest, and takes its mount and loop device along.
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';

import { connect } from '@aepkit/client/http';
import { buildWire, findProgram, launch, type Launched, tempDir } from '@aepkit/testkit';
import { skipUnless } from '@aepkit/testkit/system';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { AEP, NATS_PLUGIN, token } from '../test/integration/cluster.js';

const NATS_README = new URL('../../../packages/log-nats/README.md', import.meta.url);
const SLOW = { timeout: 120_000 };
/** XFS needs at least 300 MB, and a server wants 200 MB free. The image is sparse. */
const DISK_BYTES = 512 * 1024 ** 2;
const BOOT = `mount -o loop "$1" "$2" && mount --bind "$3" /proc/sys/kernel/random/boot_id &&
  findmnt -no SOURCE "$2" && exec cat`;

async function createMachine(fileSystem: string) {
  const mkfs = findProgram(`mkfs.${fileSystem}`);
  skipUnless(process.getuid?.() === 0, 'needs root, to mount a disk image');
  skipUnless(existsSync('/dev/loop-control'), 'needs the loop devices of Linux');
  skipUnless(mkfs !== undefined, 'needs mkfs. On Debian: apt-get install e2fsprogs xfsprogs');
  const dir = await tempDir();
  const disk = dir.file('disk');
  /** The last one holds the namespace. */
  const programs: Launched[] = [];
  async function killAll(): Promise<void> {
    for (const program of programs.splice(0)) await program.stop('SIGKILL');
  }
  onTestFinished(() => killAll().finally(dir.remove));

  async function boot(image: string) {
    writeFileSync(`${image}.boot`, `${randomUUID()}\n`);
    const words = ['sh', '-c', BOOT, 'sh', image, disk, `${image}.boot`];
    const init = launch('unshare', { args: ['--mount', '--propagation', 'private', ...words] });
    programs.push(init);
    const [, device] = await init.output(/^\/dev\/(loop\d+)\n/);
    return { image, pid: init.child.pid, device };
  }

  const blank = dir.file('image');
  mkdirSync(disk);
  writeFileSync(blank, '');
  truncateSync(blank, DISK_BYTES);
  execFileSync(mkfs!, ['-q', blank]);
  let machine = await boot(blank).catch((error: unknown) => {
    skipUnless(false, `needs to mount ${fileSystem} on a loop device, which this system refuses`);
    throw error;
  });

  function run(...command: string[]): Launched {
    const args = [`--mount=/proc/${machine.pid}/ns/mnt`, ...command];
    const program = launch('nsenter', { args, env: { AEP_DATA: `${disk}/aep` } });
    programs.unshift(program);
    return program;
  }
  const aep = (...args: string[]) => run(process.execPath, AEP, ...args);

  /** The writes that the device has completed, and the requests in flight. */
  const readActivity = () =>
    readFileSync(`/sys/block/${machine.device}/stat`, 'utf8').trim().split(/\s+/).slice(4, 9);

  return {
    aep,
    run,
    disk,
    /** Flushes everything, as if it had happened long ago. */
    settle: () => run('sync', '--file-system', disk).exit,
    async serve(command = 'collector', ...flags: string[]) {
      const server = aep(command, '--port', '0', ...flags);
      const [, url = ''] = await server.output(/ready at (http:[/\d.:]+)/);
      return { url, stop: () => server.stop() };
    },
    async cutPower(): Promise<void> {
      for (const program of programs.splice(0, programs.length - 1)) await program.stop('SIGKILL');
      const copy = `${machine.image}-cut`;
      // A copy that overlaps a write could hold a state that the disk never had.
      await vi.waitFor(() => {
        const before = readActivity();
        execFileSync('cp', ['--sparse=always', machine.image, copy]);
        expect(readActivity()).toEqual(before.with(4, '0'));
      }, 60_000);
      await killAll();
      machine = await boot(copy);
    },
  };
}

async function post(
  url: string,
  seqs: readonly number[],
  { bearer = token, session = 's1' } = {},
): Promise<number> {
  const headers = {
    authorization: `Bearer ${bearer}`,
    'aep-version': '0.1',
    'content-type': 'application/x-ndjson',
  };
  const body = seqs
    .map((seq) => `${buildWire({ id: `${session}-${seq}`, session, seq }).json}\n`)
    .join('');
  const response = await fetch(`${url}/events`, { method: 'POST', headers, body });
  await response.body?.cancel();
  return response.status;
}

async function postSpan(url: string, spanId: string): Promise<number> {
  const attributes = [{ key: 'gen_ai.operation.name', value: { stringValue: 'execute_tool' } }];
  const now = `${Date.now()}000000`;
  const ids = { traceId: '1'.repeat(32), spanId, parentSpanId: 'f'.repeat(16) };
  const span = { ...ids, name: 'refund', startTimeUnixNano: now, endTimeUnixNano: now, attributes };
  const body = JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans: [span] }] }] });
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const response = await fetch(`${url}/v1/traces`, { method: 'POST', headers, body });
  await response.body?.cancel();
  return response.status;
}

/** Returns a function that catches up from its last cursor. */
function createConsumer() {
  let cursor: string | undefined;
  const positions = {
    load: () => [],
    save: () => undefined,
    loadCursor: () => cursor,
    saveCursor: (saved: string) => void (cursor = saved),
  };
  return async (url: string) => {
    await using client = connect(url, { token });
    const got = { seqs: [] as unknown[], gaps: 0 };
    for await (const item of client.subscribe({ from: 'all', live: false, positions }).items()) {
      if (item.type === 'event') got.seqs.push(item.event.seq);
      if (item.type === 'gap') got.gaps += 1;
    }
    return got;
  };
}

describe.each(['ext4', 'xfs'])('a power failure on %s', (fileSystem) => {
  const sent = Array.from({ length: 100 }, (_, index) => index + 1);
  const last = sent.length + 1;
  const normal = ['collector', '--synchronous', 'normal'];

  /** Returns what a consumer gets that was behind at the cut, and resumes after the restart. */
  async function resumeAfterCut(words: readonly string[], { isStopped = false } = {}) {
    const machine = await createMachine(fileSystem);
    vi.stubEnv('AEP_TOKEN', token);
    const serve = () => machine.serve(...words);
    const resume = createConsumer();
    const before = await serve();
    await post(before.url, [0]);
    expect(await resume(before.url)).toEqual({ seqs: [0], gaps: 0 });
    await machine.settle();
    for (const seq of sent) expect(await post(before.url, [seq])).toBe(202);
    if (isStopped) await before.stop();

    await machine.cutPower();
    const after = await serve();
    expect(await post(after.url, [last])).toBe(202);
    return await resume(after.url);
  }

  it('costs only the newest Events with --synchronous normal, and gives a gap', SLOW, async () => {
    const got = await resumeAfterCut(normal);
    expect(got).toEqual({ seqs: [...sent.slice(0, got.seqs.length - 1), last], gaps: 1 });
  });

  describe.each(['collector', 'monitor'])('under a %s with its defaults', (command) => {
    it('costs nothing, and gives no gap', SLOW, async () => {
      expect(await resumeAfterCut([command])).toEqual({ seqs: [...sent, last], gaps: 0 });
    });

    it(
      'costs no acknowledged Event of a new data folder while many senders are busy',
      SLOW,
      async () => {
        const machine = await createMachine(fileSystem);
        vi.stubEnv('AEP_TOKEN', token);
        const { url } = await machine.serve(command);
        const acknowledged: string[] = [];
        const senders = Array.from({ length: 16 }, async (_, index) => {
          const session = `s${index}`;
          for (let seq = 0; (await post(url, [seq], { session }).catch(() => 0)) === 202; seq++) {
            acknowledged.push(`${session}-${seq}`);
          }
        });
        await vi.waitUntil(() => acknowledged.length >= 300, { timeout: 60_000, interval: 5 });
        await machine.cutPower();
        await Promise.all(senders);

        await using client = connect((await machine.serve(command)).url, { token });
        const missing = new Set(acknowledged);
        for await (const item of client.subscribe({ from: 'all', live: false }).items()) {
          if (item.type === 'event') missing.delete(item.event.id);
        }
        expect([...missing]).toEqual([]);
      },
    );
  });

  it('costs no acknowledged span of a turn that is still open', SLOW, async () => {
    const machine = await createMachine(fileSystem);
    vi.stubEnv('AEP_TOKEN', token);
    const { url } = await machine.serve('monitor');
    const ids = sent.map((number) => String(number).padStart(16, '0'));
    const statuses = await Promise.all(ids.map((id) => postSpan(url, id)));
    expect(new Set(statuses)).toEqual(new Set([200]));

    await machine.cutPower();
    const { stdout } = await machine.run('cat', `${machine.disk}/aep/spans.jsonl`).exit;
    expect(ids.filter((id) => !stdout.includes(`"${id}"`))).toEqual([]);
  });

  it("costs nothing on JetStream, with the configuration of the log's README", SLOW, async () => {
    const nats = findProgram('nats-server');
    skipUnless(nats !== undefined, 'needs nats-server 2.10 or later');
    const machine = await createMachine(fileSystem);
    vi.stubEnv('AEP_TOKEN', token);
    const [configure = ''] = /^echo 'jetstream .*/m.exec(readFileSync(NATS_README, 'utf8')) ?? [];
    async function serve() {
      const script = `cd "$1" && ${configure} && exec "$2" -c nats.conf -a 127.0.0.1 -p -1 2>&1`;
      const server = machine.run('sh', '-c', script, 'sh', machine.disk, nats!);
      const [, address] = await server.output(/client connections on ([\d.:]+)[^]*is ready/);
      return await machine.serve(
        'collector',
        '--plugins',
        NATS_PLUGIN,
        '--store',
        `nats://${address}`,
      );
    }
    const before = await serve();
    await machine.settle();
    for (const seq of sent) expect(await post(before.url, [seq])).toBe(202);

    await machine.cutPower();
    expect((await createConsumer()((await serve()).url)).seqs).toEqual(sent);
  });

  it('costs nothing right after a clean stop, and gives no gap', SLOW, async () => {
    const got = await resumeAfterCut(normal, { isStopped: true });
    expect(got).toEqual({ seqs: [...sent, last], gaps: 0 });
  });

  it("doesn't undo a revocation, or block the next one", SLOW, async () => {
    const machine = await createMachine(fileSystem);
    async function access(...words: string[]): Promise<string> {
      const { code, stdout, stderr } = await machine.aep('access', ...words).exit;
      expect(code, stderr).toBe(0);
      return stdout.trim();
    }
    const leaked = await access('create-token', 'leaked', '--scope', 'emit');
    const other = await access('create-token', 'other', '--scope', 'emit');
    await machine.settle();
    await access('revoke', 'token', 'leaked');

    await machine.cutPower();
    const { url } = await machine.serve();
    expect([
      await post(url, [0], { bearer: leaked }),
      await post(url, [0], { bearer: other }),
    ]).toEqual([401, 202]);
    await access('revoke', 'token', 'other');
  });
});
