// Every view of a session tells the same story, for every recording of every agent.
import { proveOwner } from '@aepkit/access/internal/owner-token';
import { TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import { type AepEvent, createId, type JsonObject } from '@aepkit/envelope';
import {
  buildActivity,
  type Call,
  describeWork,
  formatCost,
  sumLines,
} from '@aepkit/model/activity';
import type { Session } from '@aepkit/model/api';
import { type Client, createClient } from '@aepkit/model/api/client';
import { tempDir } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';

import {
  agents,
  findAll,
  liveEvents,
  pastEvents,
  readSteps,
  type RecordedAgent,
  toEvents,
} from '../../../../agents/test/recorded.js';
import { createHistoryServer } from '../../../src/mcp/index.js';
import { aepIn, startMonitor } from '../../support.js';

/** Returns the Events of each recorded session, from hooks and from transcripts. */
async function listRecordings(agent: RecordedAgent): Promise<AepEvent[][]> {
  const format = await TRANSCRIPT_FORMATS.get(agent.name)!();
  const files = (await findAll(agent)).map((file) =>
    toEvents(agent, readSteps(agent, format, file).steps),
  );
  return [
    liveEvents(agent),
    liveEvents(agent, 'full'),
    await pastEvents(agent, 'full'),
    ...files,
  ].flatMap((events) => [...Map.groupBy(events, ({ session }) => session).values()]);
}

async function connectMcp(client: Client) {
  const readScope = () => Promise.resolve('all' as const);
  const server = createHistoryServer({ client, folder: '/', readScope, version: '1' });
  onTestFinished(() => server.close());
  let respond: (message: unknown) => void;
  const transport: Parameters<typeof server.connect>[0] = {
    start: () => Promise.resolve(),
    close: () => Promise.resolve(),
    send: (message) => Promise.resolve(respond(message)),
  };
  await server.connect(transport);

  return async (name: string, input: object) => {
    const response = new Promise((resolve) => (respond = resolve));
    const params = { name, arguments: input };
    transport.onmessage?.({ jsonrpc: '2.0', id: createId(), method: 'tools/call', params });
    const { result } = (await response) as { result: { content: [{ text: string }] } };
    return JSON.parse(/\{.*\}/s.exec(result.content[0].text)![0]) as Record<string, JsonObject[]>;
  };
}

async function start() {
  const home = await tempDir();
  const aep = aepIn(home.path);
  const monitor = await startMonitor(aep, { capture: 'full', data: home.file('data') });
  onTestFinished(async () => {
    await monitor.close();
    await home.remove();
  });
  const { token } = (await proveOwner(home.file('data/owner-token')))!;
  const api = createClient({ url: monitor.url, token });
  const mcp = await connectMcp(api);
  const env = { AEP_URL: monitor.url, AEP_DATA: home.file('data') };

  /** Stores a session under a new name, and returns its row in the list, if it gets one. */
  async function store(events: readonly AepEvent[]): Promise<Session | undefined> {
    const session = createId();
    const lines = events.map((event, seq) => {
      const source = `aep://laptop/agent/${event.agent}/session/${session}`;
      return JSON.stringify({ ...event, source, session, epoch: 0, seq });
    });
    const headers = {
      'content-type': 'application/x-ndjson',
      'aep-version': '0.1',
      authorization: `Bearer ${token}`,
    };
    const response = await fetch(`${monitor.url}/events`, {
      method: 'POST',
      headers,
      body: lines.join('\n'),
    });
    expect(response.ok, await response.text()).toBe(true);
    return (await api.call('GET /api/sessions', { prefix: session })).sessions[0];
  }

  /** Compares each view with a row of the list, and returns the session's changes. */
  async function compare(row: Session) {
    const { sessionId, name, cost, changedFiles, linesAdded, linesRemoved } = row;
    const work = describeWork(row);
    const usd = cost?.usd ?? undefined;
    const facts = [name, ...work, ...(cost && usd !== undefined ? [formatCost(cost)] : [])];

    const { session, turns } = await api.call('GET /api/sessions/{sessionId}', { sessionId });
    expect([session.name, describeWork(session), session.cost]).toEqual([name, work, cost]);
    const changes = await api.call('GET /api/sessions/{sessionId}/files', { sessionId });
    expect(changes).toMatchObject({ total: changedFiles, linesAdded, linesRemoved });
    for (const turn of turns) {
      const own = await api.call('GET /api/sessions/{sessionId}/files', {
        sessionId,
        turn: turn.number,
      });
      expect(turn).toMatchObject({ changedFiles: own.total, ...sumLines(own.files) });
    }

    const { markdown } = await api.call('GET /api/sessions/{sessionId}/markdown', { sessionId });
    const { stdout } = await aep.run(['show', String(sessionId)], { env });
    for (const fact of facts) {
      expect(markdown!.split('\n## ')[0]?.replace(/\\(.)/g, '$1')).toContain(fact);
      expect(stdout.split('\n\n')[0]).toContain(fact);
    }
    const diffs =
      markdown!
        .split('\n## Changes\n')[1]
        ?.split(/^`+diff$/m)
        .slice(1) ?? [];
    expect(diffs).toEqual(
      changes.files.map((file) => expect.stringContaining(file.name!) as unknown),
    );

    const { sessions } = await mcp('list_sessions', {});
    expect(sessions?.map((each) => [each.name, each.work ?? '', each.costUsd])).toEqual([
      [name, work.join(', '), usd && Number(usd.toFixed(2))],
    ]);
    const { files } = await mcp('read_changes', { session: String(sessionId) });
    expect(files).toMatchObject(
      changes.files.map((file) => ({
        path: file.name,
        ...(file.linesAdded !== null && sumLines([file])),
      })),
    );

    await api.call('POST /api/delete', { body: { sessionIds: [sessionId] } });
    return changes;
  }
  return { store, compare };
}

/** Returns one of a session's successful commands again, with another command line. */
function rerun(events: readonly AepEvent[], line: string, time: string): AepEvent[] {
  const calls = new Set<Call>();
  buildActivity(events[0]!.source, events[0]!.session!, events, ({ kind, row }) => {
    if (kind === 'call') calls.add(row);
  });
  const call = [...calls].find(({ command, outcome, endEvent }) => {
    const end = events.find(({ id }) => id === endEvent);
    return command !== null && outcome === 'completed' && end && end.data?.status !== 'unknown';
  });
  return events
    .filter(({ id }) => id === call?.startEvent || id === call?.endEvent)
    .map((event) => {
      const json = JSON.stringify(event).replaceAll(
        JSON.stringify(call?.text),
        JSON.stringify(line),
      );
      return {
        ...(JSON.parse(json) as AepEvent),
        id: `${event.id}-2`,
        cause: `${event.cause}-2`,
        time,
      };
    });
}

/** Returns a call that writes a new file, in the form to which all adapters reduce edits. */
function create(like: AepEvent, path: string, line: string): AepEvent {
  const diff = {
    path,
    change: 'added',
    form: 'exact',
    added: 1,
    removed: 0,
    diff: `@@ -0,0 +1 @@\n+${line}\n`,
  };
  const data = {
    tool: { name: 'Write', call_id: createId() },
    status: 'success',
    result_redacted: { diffs: [diff] },
  };
  return { ...like, id: createId(), data };
}

describe.each(agents)('$name', { timeout: 120_000 }, (agent) => {
  it('the list, the session, the export and MCP agree on title, files, lines, tests and cost', async () => {
    const recordings = await listRecordings(agent);
    const { store, compare } = await start();
    for (const events of recordings.filter((each) =>
      each.some(({ type }) => type === 'run.started'),
    )) {
      await compare((await store(events))!);
    }
    expect.hasAssertions();
  });

  it('they have net changes without plans or removed files, and a quiet commit', async () => {
    const time = new Date().toISOString();
    const line = 'rm /srv/shop/probe.ts && git commit -qam "Round totals"';
    const command = (await listRecordings(agent))
      .map((events) => rerun(events, line, time))
      .find(({ length }) => length === 2)!;
    const like = command[1]!;
    const { store, compare } = await start();
    const row = await store([
      {
        ...like,
        id: createId(),
        type: 'session.started',
        data: { client: { name: agent.name }, cwd: '/srv/shop' },
      },
      {
        ...like,
        id: createId(),
        type: 'run.started',
        data: { trigger: 'user', prompt: 'Round the totals' },
      },
      ...['~/.claude/plans/otter.md', 'probe.ts', 'tax.ts', 'tax.ts'].map((path, index) =>
        create(like, path, `${index}`),
      ),
      ...command,
    ]);
    expect(await compare(row!)).toMatchObject({
      files: [{ name: 'tax.ts', linesAdded: 1, linesRemoved: 0 }],
      commits: [{ title: 'Round totals', hash: null }],
    });
  });
});
