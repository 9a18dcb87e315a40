import type { WireEvent } from '@aepkit/envelope';
import { SealedEvent } from '@aepkit/envelope/internal';
import { buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { db, open, openThrough, server as postgres, url, useDatabase } from './support.js';

const long = (seq: number) => buildWire({ seq, data: { text: 'text '.repeat(1000) } });

/** Returns an Event whose bytes can be copied, but not decoded. */
function asBytes({ event, json }: WireEvent): WireEvent {
  const bytes = Buffer.from(json);
  const fail = () => expect.unreachable('decoded');
  const copyTo = (target: Uint8Array, offset: number) => bytes.copy(target, offset);
  const text = { length: bytes.length, weight: 0, copyTo, toString: fail, toDetached: fail };
  return new SealedEvent(event, text);
}

async function methods(): Promise<string[]> {
  const sql = 'SELECT pg_column_compression(json) AS method FROM aepkit.events ORDER BY pos';
  return (await db.read<{ method: string }>(sql)).map(({ method }) => method);
}

/** Without LZ4, a server treats its name as it does any that it doesn't know. */
async function openOn(server: { hasLz4: boolean }) {
  await (await open()).close();
  return await openThrough((sql, ...values) =>
    db.log(server.hasLz4 ? sql : sql.replaceAll("'lz4'", "'missing'"), ...values),
  );
}

describe('a commit in PostgreSQL (needs an installed server)', { timeout: 120_000 }, () => {
  useDatabase();

  it('stores each text as it is, whether it came as a string or as bytes', async () => {
    const texts = ['', 'é ✓ 😀', '"{a,b}" \\ \0 \x1e', '語'.repeat(9000)];
    const wires = texts.flatMap((text, index) =>
      [0, 1].map((half) => buildWire({ seq: 2 * index + half, data: { text } })),
    );
    const log = await open();
    await log.append([wires[0]!]);
    // The duplicate at the start shifts the offsets of the other rows.
    await log.append(wires.map((wire, index) => (index % 2 === 0 ? wire : asBytes(wire))));
    const rows = await db.read<{ json: string }>('SELECT json FROM aepkit.events ORDER BY pos');
    expect(rows.map(({ json }) => json)).toEqual(wires.map(({ json }) => json));
  });

  it.each([
    [true, 'lz4'],
    [false, 'pglz'],
  ])('if having LZ4 is %s, compresses with %s', async (hasLz4, method) => {
    await (await openOn({ hasLz4 })).append([long(0)]);
    expect(await methods()).toEqual([method]);
  });

  it("keeps an administrator's choice of compression", async () => {
    const name = new URL(url).pathname.slice(1);
    await db.read(`ALTER ROLE aepkit IN DATABASE ${name} SET default_toast_compression = pglz`);
    await (await open()).append([long(0)]);
    expect(await methods()).toEqual(['pglz']);
  });

  it("stores Events for a user who can't read the server's settings", async () => {
    const restricted = new URL(url);
    const name = restricted.pathname.slice(1);
    await db.read(`CREATE USER app PASSWORD '${postgres.password}'`);
    await db.read(`GRANT CREATE ON DATABASE ${name} TO app`);
    await db.read('REVOKE SELECT ON pg_settings FROM PUBLIC');
    restricted.username = 'app';
    await (await open({ url: restricted.href })).append([long(0)]);
    expect(await methods()).toEqual(['pglz']);
  });

  it('works again after a failover to a server without LZ4', async () => {
    const server = { hasLz4: true };
    const log = await openOn(server);
    await log.append([long(0)]);
    server.hasLz4 = false;
    await expect(log.append([long(1)])).rejects.toMatchObject({ code: 'unavailable' });
    await log.append([long(1)]);
    expect(await methods()).toEqual(['lz4', 'pglz']);
  });
});
