import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { rawClient, tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { post, readLive, readReplay } from '../../monitor/support.js';

const LINES = [
  // Large integers and unusual forms of numbers.
  '{"aep":"0.1","id":"1","type":"tool.completed","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a/session/s","agent":"a","session":"s","seq":1,"data":{"tool":{"name":"t"},"n":2512292042121000001,"m":1.0,"e":1e2,"z":-0.0}}',
  // Odd key order, inner white space, escapes for what needs none.
  '{"seq":2, "data" : {"tool":{"name":"\\u0074\\/"}},"session":"s","agent":"a","source":"aep://h/agent/a/session/s","time":"2026-01-01T00:00:00Z","type":"tool.completed","id":"2","aep":"0.1"}',
  // Characters of two, three and four bytes, and separators that some readers take for line ends.
  '{"aep":"0.1","id":"3 é 語 👩‍💻 \u2028\u0085","type":"tool.completed","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a/session/s","agent":"a","session":"s","seq":3,"data":{"tool":{"name":"\\ud83d\\udc69 \\ud83d"}}}',
  // Extension attributes, one beyond 2^53.
  '{"aep":"0.1","id":"4","type":"tool.completed","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a/session/s","agent":"a","session":"s","seq":4,"acmebig":9007199254740993,"acmeflag":true,"acmetext":"","__proto":1}'.replace(
    ',"__proto":1',
    '',
  ),
];

describe('bytes in are bytes out', () => {
  it('Events are byte-identical in live and replayed streams, also after a restart', async () => {
    await using dir = await tempDir();
    let monitor = await startMonitor({ port: 0, 'local-read': 'metadata', data: dir.path });
    const live = readLive(await fetch(`${monitor.url}/stream`), LINES.length);
    expect((await post(monitor.url, `${LINES.join('\n')}\n`)).status).toBe(202);
    expect(await live).toEqual(LINES);
    expect((await readReplay(monitor.url)).data).toEqual(LINES);
    await monitor.close();
    monitor = await startMonitor({ port: 0, 'local-read': 'metadata', data: dir.path });
    expect((await readReplay(monitor.url)).data).toEqual(LINES);
    await monitor.close();
  });

  it('Events stay byte-identical when characters are split across packets', async () => {
    await using dir = await tempDir();
    const monitor = await startMonitor({ port: 0, 'local-read': 'metadata', data: dir.path });
    const body = Buffer.from(LINES[2] ?? '');
    const client = await rawClient(monitor.port);
    client.socket.setNoDelay(true);
    client.write(
      `POST /events HTTP/1.1\r\nHost: 127.0.0.1:${monitor.port}\r\nAEP-Version: 0.1\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\nConnection: close\r\n\r\n`,
    );
    for (const byte of body) {
      await new Promise<void>((resolve) => {
        client.socket.write(Uint8Array.of(byte), () => {
          setImmediate(resolve);
        });
      });
    }
    expect(await client.closed()).toMatch(/^HTTP\/1\.1 202 /);
    expect((await readReplay(monitor.url)).data).toEqual([LINES[2]]);
    await monitor.close();
  });

  it('a pretty-printed Event loses only its line breaks and the white space around it', async () => {
    await using dir = await tempDir();
    const monitor = await startMonitor({ port: 0, 'local-read': 'metadata', data: dir.path });
    const pretty = `\n  ${(LINES[0] ?? '').replaceAll(',"', ',\r\n  "')}\n`;
    expect((await post(monitor.url, pretty, { 'content-type': 'application/json' })).status).toBe(
      202,
    );
    const [text = ''] = (await readReplay(monitor.url)).data;
    expect(text.replaceAll(/(?<=,) *(?=")/g, '')).toBe(LINES[0]);
    expect(text).toContain('2512292042121000001');
    await monitor.close();
  });
});
