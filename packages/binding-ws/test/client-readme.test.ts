import { readFileSync } from 'node:fs';

import { buildWire, launchNode, tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { connectSocket } from '../src/client-node.js';
import { follow } from './example-client.js';

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');
const readme = read('../README.md');
const TOKEN = 'a-token-of-the-test-0123456789abcdef';

describe('client part of the README', () => {
  it('README shows a client that works', async () => {
    const program = read('./example-client.ts')
      .replace("'../src/client-node.js'", "'@aepkit/binding-ws/client'")
      .trim();
    expect(readme).toContain(`\`\`\`ts\n${program}\n\`\`\``);
    await using folder = await tempDir();
    const server = launchNode(new URL('server-program.mjs', import.meta.url).pathname, {
      args: [folder.path, '0'],
    });
    const [, port] = await server.output(/^listening ([0-9]+)$/m);
    const url = `ws://127.0.0.1:${port!}/socket`;
    const emitter = connectSocket({
      url,
      token: TOKEN,
      role: 'emitter',
      identity: { agent: 'a1' },
    });
    const wanted = [1, 3].map((seq) =>
      buildWire({ seq, type: 'attention.timeout', subject: 's', data: undefined }),
    );
    await emitter.send([buildWire({ seq: 0 }), wanted[0]!, buildWire({ seq: 2 }), wanted[1]!]);
    const lines: string[] = [];
    await follow(url, TOKEN, (line) => lines.push(line) < 2);
    expect(lines).toEqual(wanted.map(({ json }) => json));
    await emitter.close();
    await server.stop('SIGKILL');
  });
});
