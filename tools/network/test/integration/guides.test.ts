// Follows the guides that use NATS as a reader would, against the build. Only the ports differ.
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';

import { buildWire, launch, needsNginx, reservePort, tempDir } from '@aepkit/testkit';
import { needsNatsCluster } from '@aepkit/testkit/stores';
import { describe, expect, it, onTestFinished } from 'vitest';

import { AEP, launchNginx } from './cluster.js';

const ROOT = join(import.meta.dirname, '../../../..');
const PORTS = /\b(?:422|622|900)\d\b/g;
const PATIENT = { timeout: 120_000, interval: 500 };

const emit = (session: string, path = '') =>
  `aep emit --url http://127.0.0.1:9000${path} --type progress.status --session ${session}`;

/** Prints the session of each message in the stream `export`. */
const READ_EXPORT = `
  import { jetstreamManager } from '@nats-io/jetstream';
  import { connect } from '@nats-io/transport-node';
  const nats = await connect({ servers: '127.0.0.1:4222' });
  const { streams } = await jetstreamManager(nats);
  const { state } = await streams.info('export');
  for (let seq = 1; seq <= state.last_seq; seq++) {
    console.log((await streams.getMessage('export', { seq })).json().session);
  }
  await nats.close();`;

/** Creates the reader's project, in which this checkout is already installed. */
async function createReader() {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const settings = process.platform === 'darwin' ? 'Library/Application Support' : '.config';
  const links = {
    'bin/aep': AEP,
    // Plugins are looked up beside the settings file.
    [`${settings}/aepkit/node_modules/@aepkit`]: join(ROOT, 'packages'),
    'node_modules/@aepkit': join(ROOT, 'packages'),
    'node_modules/@nats-io': join(ROOT, 'packages/log-nats/node_modules/@nats-io'),
  };
  for (const [name, target] of Object.entries(links)) {
    await mkdir(dirname(dir.file(name)), { recursive: true });
    await symlink(target, dir.file(name));
  }
  const PATH = [dir.file('bin'), dirname(process.execPath), process.env.PATH, '/usr/sbin'];

  const ports = new Map<string, number>();
  async function withPorts(text: string): Promise<string> {
    for (const [port] of text.matchAll(PORTS)) {
      if (!ports.has(port)) ports.set(port, await reservePort());
    }
    return text.replace(PORTS, (port) => String(ports.get(port)));
  }

  /** Returns the code blocks that follow a heading, by language, without their install lines. */
  async function read(page: string, heading = '# ') {
    const text = await withPorts(await readFile(join(ROOT, 'docs/kit', page), 'utf8'));
    const blocks = [...text.slice(text.indexOf(heading)).matchAll(/^( *)```(\w+)\n([^]*?)```$/gm)];
    const code = (language: string) =>
      blocks
        .filter((block) => block[2] === language)
        .map(([, indent = '', , lines = '']) =>
          lines.replace(new RegExp(`^${indent}(?:npm .*)?`, 'gm'), ''),
        );
    return { sh: code('sh'), js: code('js'), nginx: code('nginx') };
  }

  function openTerminal() {
    const shell = launch('env', {
      args: ['-i', `HOME=${dir.path}`, `PATH=${PATH.join(delimiter)}`, 'bash', '-e'],
      cwd: dir.path,
    });
    shell.child.stdin?.write("trap 'kill -9 $(jobs -p)' EXIT\n");
    onTestFinished(async () => {
      shell.child.stdin?.end();
      await shell.exit;
    });
    let count = 0;
    /** Rejects if a command fails. */
    async function type(commands: string | undefined): Promise<void> {
      count += 1;
      // The braces keep a command from reading the ones after it as its input.
      shell.child.stdin?.write(`{\n${commands}\n} </dev/null; echo "step ${count} done"\n`);
      await shell.output(new RegExp(`step ${count} done`));
    }
    const untilReady = (collectors: number) =>
      shell.output(new RegExp(`(?:collector ready at[^]*){${collectors}}`));
    return { ...shell, type, untilReady };
  }

  async function startServers(): Promise<void> {
    const terminal = openTerminal();
    await terminal.type((await read('production.md', '## On JetStream')).sh[0]);
    await terminal.output(/new metadata leader/);
  }

  async function startNginx(site: string): Promise<void> {
    const nginx = launchNginx(dir.path, site);
    onTestFinished(async () => void (await nginx.stop('SIGKILL')));
    await nginx.output(/event method/);
  }
  return { dir, withPorts, read, openTerminal, startServers, startNginx };
}

describe('a guide', () => {
  needsNatsCluster();
  needsNginx();

  it('runs two replicas on JetStream, which pass the checks and outlive a collector', async () => {
    const { read, openTerminal, startServers, startNginx } = await createReader();
    const common = await read('production.md', '## Two replicas');
    await startServers();
    const terminal = openTerminal();
    await terminal.type((await read('production.md', '## On JetStream')).sh[1]);
    await terminal.untilReady(2);
    await startNginx(common.nginx[0]!);
    await terminal.type(common.sh[2]);
    await terminal.output(/progress\.status .*s1|s1 .*progress\.status/);
  });

  it('splits the load into partitions, and reads all of them', async () => {
    const { dir, withPorts, read, openTerminal, startServers, startNginx } = await createReader();
    const { sh, js } = await read('partitions.md');
    await startServers();
    const terminal = openTerminal();
    await terminal.type(sh[0]);
    await terminal.untilReady(2);
    const site = await readFile(join(ROOT, 'docs/examples/partitions.conf'), 'utf8');
    await startNginx(await withPorts(site));
    await terminal.type(await withPorts(emit('s1', '/red')));
    await terminal.type(await withPorts(emit('s2', '/blue')));
    await writeFile(dir.file('overview.mjs'), js[0]!);
    await terminal.type('node overview.mjs &');

    const lines = () =>
      terminal
        .stdout()
        .match(/^(?:red|blue) .*/gm)
        ?.sort();
    await expect
      .poll(lines, PATIENT)
      .toEqual(['blue s2 progress.status', 'red s1 progress.status']);
  });

  it('exports every Event, though the broker is down and the collector is killed', async () => {
    const { dir, withPorts, read, openTerminal } = await createReader();
    const { sh, js } = await read('export.md');
    const [, startBroker, startCollector] = sh[0]!.split('\n');
    await writeFile(dir.file('export.mjs'), js[0]!);
    await writeFile(dir.file('read.mjs'), await withPorts(READ_EXPORT));
    const exported = async () => {
      const { stdout } = await launch(process.execPath, { args: [dir.file('read.mjs')] }).exit;
      return stdout.split('\n').filter(Boolean).sort();
    };
    const post = async (session: string) => {
      const response = await fetch(await withPorts('http://127.0.0.1:9000/events'), {
        method: 'POST',
        headers: { 'aep-version': '0.1', 'content-type': 'application/json' },
        body: buildWire({ session }).json,
      });
      expect(response.status).toBe(202);
    };

    const terminal = openTerminal();
    await terminal.type(sh[0]);
    await terminal.untilReady(1);
    await terminal.type(await withPorts(emit('s1')));
    await expect.poll(exported, PATIENT).toEqual(['s1']);

    await terminal.type('kill -9 %1; wait %1 || true');
    await post('s2');
    await terminal.output(/the export failed; retrying/);
    await terminal.type(`kill -9 %2; wait %2 || true\n${startCollector}`);
    await terminal.untilReady(2);
    await post('s3');
    await terminal.type(startBroker);
    await expect.poll(exported, PATIENT).toEqual(['s1', 's2', 's3']);
  });
});
