import { AdapterError } from '@aepkit/adapters/kit';
import { type AepEvent, CAPTURES } from '@aepkit/envelope';
import { buildActivity, type Change, findResult, formatResult } from '@aepkit/model/activity';
import { StreamValidator, validatePayload } from '@aepkit/taxonomy';
import { expect, it } from 'vitest';

import { TRANSCRIPT_FORMATS } from '../../src/transcripts.js';
import { agents, liveEvents, pastEvents } from '../recorded.js';

/**
 * Agents that were recorded with the same prompts. The others have tests like these in their own
 * packages.
 */
const toured = agents.filter(({ lines }) => lines[0]?.scenario !== undefined);

/** Returns a session as the page shows it. */
function storyOf(events: readonly AepEvent[]): string {
  const rows = new Map<string, Change>();
  buildActivity(events[0]?.source ?? '', events[0]?.session ?? '', events, (change) =>
    rows.set(`${change.kind} ${change.row.number}`, change),
  );
  const lines = [...rows.values()].flatMap(({ kind, row }) => {
    if (kind === 'turn') {
      return `${row.prompt} [${row.outcome}, ${row.inputTokens} + ${row.outputTokens} tokens]`;
    }
    if (kind === 'call') {
      return `  ${row.subagent === null ? '' : 'subagent: '}${row.tool} ${row.text ?? ''} [${row.outcome}]`;
    }
    return kind === 'request'
      ? `  asks you: ${row.text} [${row.kind}, ${row.answer ?? row.outcome}]`
      : [];
  });
  return `${lines.join('\n')}\n`;
}

// After a change on purpose, record them again with
// `npx vitest run integration/recordings -u`, and read the difference.
it.for(toured)(
  'the hooks and the transcript of $name tell what happened in its recorded session',
  async (agent) => {
    const story = `# From hooks alone\n${storyOf(liveEvents(agent))}\n# From the transcript alone\n${storyOf(await pastEvents(agent))}`;
    await expect(story).toMatchFileSnapshot(`../../../adapters/test/${agent.name}/story.txt`);
  },
);

it.for(toured)(
  'the Events of $name are valid at each capture level, and have text only from redacted on',
  async (agent) => {
    for (const level of CAPTURES) {
      for (const events of [liveEvents(agent, level), await pastEvents(agent, level)]) {
        const validator = new StreamValidator();
        const issues = [
          ...events.flatMap((event) => validator.push(event)),
          ...validator.end(),
        ].filter(({ severity, code }) => severity === 'error' || code === 'unlinked-terminal');
        expect([...issues, ...events.flatMap((event) => validatePayload(event))]).toEqual([]);
        expect(
          /hello|\.txt|no-such|colour|rejects this|\/project/i.test(JSON.stringify(events)),
          level,
        ).toBe(level === 'redacted' || level === 'full');
      }
    }
  },
);

it.for(agents)('the recorded calls of $name open to text, live and imported', async (agent) => {
  const outputs = [...liveEvents(agent), ...(await pastEvents(agent))]
    .filter(({ type }) => type === 'tool.completed')
    .map(({ subject = '', data }) => formatResult(subject, findResult(data) ?? ''));
  expect(outputs.join('\n')).toContain('hello');
  const PAYLOAD = /\\n|stdout|llmContent|returnDisplay|isImage|Chunk ID|Wall time|^- text:/m;
  expect(outputs.filter((output) => PAYLOAD.test(output))).toEqual([]);
});

it.for(agents)(
  'the adapter of $name takes unknown hooks, ignores unknown members, and never crashes on a wrong one',
  ({ name, adapter, lines }) => {
    const hooks = adapter.create({ host: 'laptop', ceiling: 'full', now: () => 1 });
    expect(hooks.handle({ session_id: 's', hook_event_name: 'NewHook' })[0]?.event.type).toBe(
      `x.${name}.session.new_hook`,
    );
    for (const { payload } of new Map(lines.map((line) => [line.hook, line])).values()) {
      expect(hooks.read({ ...payload, later: { secret: 1 } })).toEqual(hooks.read(payload));
      const broken = Object.keys(payload).flatMap((member) =>
        [null, -1, [null], {}].map((value) => ({ ...payload, [member]: value })),
      );
      for (const call of broken) {
        try {
          hooks.handle(call);
        } catch (error) {
          expect(error).toBeInstanceOf(AdapterError);
        }
      }
    }
  },
);

it.for([...TRANSCRIPT_FORMATS])(
  'the reader of %s ignores lines that are not a transcript',
  async ([, load]) => {
    const reader = (await load()).createReader();
    expect([
      ...['', '{', 'null', '[]', '{}'].flatMap((line) => reader.read(line) ?? []),
      ...reader.end(),
    ]).toEqual([]);
  },
);
