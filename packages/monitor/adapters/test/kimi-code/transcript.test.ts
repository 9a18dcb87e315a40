import { expect, it } from 'vitest';

import { transcript } from '../../src/kimi-code/transcript.js';

const PROMPT = { type: 'turn.prompt', promptId: 'p1', origin: { kind: 'user' }, input: [] };

/** Reads lines that are one millisecond apart. */
function read(lines: readonly object[], session = 's') {
  const reader = transcript.createReader(`/sessions/wd_shop/${session}/agents/main/wire.jsonl`);
  const steps = lines.flatMap(
    (line, index) => reader.read(JSON.stringify({ time: index + 1, ...line })) ?? [],
  );
  const find = (hook: string) => steps.filter(({ payload }) => payload.hook_event_name === hook);
  return { reader, steps, find };
}

it('a fork names its copied steps as the original does, but not its start', () => {
  const lines = [PROMPT, { type: 'usage.record', usage: { output: 5 } }];
  const [original = [], fork = []] = ['a', 'b'].map((session) =>
    read(lines, session).steps.map(({ id }) => id),
  );
  expect(fork.map((id) => original.includes(id))).toEqual([false, true, true]);
});

it('the tokens of a resumed subagent count once, for the model behind its alias', () => {
  const spawned = { type: 'subagent.spawned', subagentId: 'agent-0', model: 'fast' };
  const completed = (output: number) => ({
    type: 'subagent.completed',
    subagentId: 'agent-0',
    usage: { output },
  });
  const request = { type: 'llm.request', modelAlias: 'fast', model: 'kimi-k2' };

  const { find } = read([PROMPT, request, spawned, completed(10), spawned, completed(25)]);

  expect(find('Usage').map(({ events }) => events?.[0]?.data?.models)).toMatchObject([
    [{ model: 'kimi-k2', output: 10 }],
    [{ model: 'kimi-k2', output: 15 }],
  ]);
});

it('a compaction within a turn does not end the work', () => {
  const compaction = [{ type: 'full_compaction.begin' }, { type: 'full_compaction.complete' }];
  expect(read([PROMPT, ...compaction]).reader.turn?.isOpen).toBe(true);
  expect(read(compaction).reader.turn?.isOpen).toBe(false);
});

it('thinking is read without its signature', () => {
  const part = { type: 'think', think: 'Hm.', encrypted: 'c2VjcmV0' };
  const event = { type: 'content.part', uuid: 'u1', part };
  const text = JSON.stringify(read([PROMPT, { type: 'context.append_loop_event', event }]).steps);
  expect([text.includes('Hm.'), text.includes('c2VjcmV0')]).toEqual([true, false]);
});
