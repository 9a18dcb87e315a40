import { readFileSync } from 'node:fs';

import { buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { answerable } from './example.js';
import { commandOf, requestOf } from './support.js';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const readme = read('../README.md');

describe('the README', () => {
  it('README shows the program that this test runs', () => {
    const program = read('./example.ts').replace('../src/index.js', '@aepkit/control');
    expect(readme).toContain(`\`\`\`ts\n${program}\`\`\``);
    const request = requestOf({ kind: 'permission', options: [{ id: 'allow', label: 'Allow' }] });
    const applied: (string | undefined)[] = [];
    const acks: string[] = [];
    const inbox = answerable(request.event, (option) => applied.push(option), {
      createAck: (draft) => buildWire({ data: undefined, ...draft }),
      emit: ({ event }) => void acks.push(event.type),
    });
    const answer = (subject: string, option: string) =>
      inbox.receive(
        commandOf({ type: 'control.attention.respond', subject, data: { answer: { option } } }),
      );
    answer('another', 'allow');
    answer(request.event.id, 'perhaps');
    answer(request.event.id, 'allow');
    expect([applied, acks]).toEqual([
      ['allow'],
      ['control.rejected', 'control.rejected', 'control.accepted'],
    ]);
  });
});
