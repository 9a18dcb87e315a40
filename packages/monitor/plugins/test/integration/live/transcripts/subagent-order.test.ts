import { utimesSync } from 'node:fs';
import { dirname } from 'node:path';

import { describe, expect, it, vi } from 'vitest';

import { importAndShow, useImports, write } from '../../../live/transcripts/imported-home.js';
import {
  at,
  claude,
  codex,
  gemini,
  type Lines,
} from '../../../live/transcripts/transcript-lines.js';

vi.setConfig({ testTimeout: 60_000 });
useImports();

interface SplitSession {
  readonly id: string;
  readonly file: string;
  /** Returns a whole transcript with one turn. */
  readonly part: (seconds: number) => Lines;
  /** Uses 100 tokens, as each turn does. It starts at second 102, and names none of the turns. */
  readonly subagent: readonly [file: string, lines: Lines];
}

const AGENTS: Record<string, () => SplitSession> = {
  'Claude Code'() {
    const s = claude();
    const side = { isSidechain: true, agentId: 'a1', promptId: undefined };
    return {
      ...s,
      part: (seconds) => [s.user(seconds, 'Go on.'), s.answer(seconds + 5)],
      subagent: [s.subagentFile, [s.user(102, 'Look.', side), s.answer(103, {}, side)]],
    };
  },
  Codex() {
    const [s, side] = [codex(), codex(102)];
    const source = { subagent: { thread_spawn: { parent_thread_id: s.id } } };
    return {
      ...s,
      part: (seconds) => [s.meta(), s.turn(seconds, 'Go on.', 100)],
      subagent: [side.file, [side.meta({ source }), side.turn(102, 'Look.', 100)]],
    };
  },
  'Gemini CLI'() {
    const [s, side] = [gemini(), gemini()];
    return {
      ...s,
      part: (seconds) => [s.header, s.turn(seconds)],
      subagent: [
        `${dirname(s.file)}/${s.id}/${side.id}.jsonl`,
        [{ ...side.header, kind: 'subagent' }, side.turn(102)],
      ],
    };
  },
};

describe.for(Object.entries(AGENTS))('in a session of %s with three files', ([, create]) => {
  it.for([
    ['first', [10, 110, 210, 300]],
    ['after the later turn', [10, 110, 210, 150]],
    ['after the turns on both sides', [400, 110, 210, 150]],
    ['last', [400, 110, 210, 108]],
  ] as const)('a subagent counts in the middle turn if its file comes %s', async ([, dates]) => {
    const session = create();
    const parts = [0, 100, 200].map((seconds) =>
      write(session.file.replace('.jsonl', `_${seconds}.jsonl`), session.part(seconds)),
    );
    for (const [index, path] of [...parts, write(...session.subagent)].entries()) {
      const date = new Date(at(dates[index]!));
      utimesSync(path, date, date);
    }

    const { turns } = await importAndShow(session);
    const inOrder = turns.toSorted((a, b) => a.startedAt - b.startedAt);
    expect(inOrder.map(({ inputTokens }) => inputTokens)).toEqual([100, 200, 100]);
  });
});
