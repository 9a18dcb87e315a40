import type { AepEvent, JsonValue } from '@aepkit/envelope';
import type { Redactor } from '@aepkit/taxonomy';

import {
  type AdapterDefinition,
  type AdapterOptions,
  defineAdapter,
  formAnswers,
  type HookAdapter,
  type HookCall,
  permissionRequest,
  schemaFields,
  type ToolCall,
} from '../../src/kit/index.js';

const tool = (call: HookCall): ToolCall => ({
  name: call.required('tool'),
  call: call.identifier('id'),
  input: call.value('input'),
});

/** An agent with a hook for each kind of Event. */
export const definition: AdapterDefinition = defineAdapter({
  agent: 'testy',
  hooks: {
    Start: (call) => ({
      type: 'session.started',
      data: {
        client: { name: 'testy' },
        'gen_ai.request.model': call.token('model'),
        cwd: call.text('cwd'),
      },
    }),
    End: () => ({ type: 'session.ended', data: { reason: 'normal' } }),
    Prompt: (call) => ({
      type: 'run.started',
      data: { trigger: 'user', prompt: call.text('prompt') },
    }),
    Done: () => ({ type: 'run.finished', data: {} }),
    Failed: (call) => ({
      type: 'run.failed',
      data: {
        reason: 'error',
        error: { type: call.token('error'), message: call.text('message') },
      },
    }),
    Stopped: () => ({ type: 'run.cancelled', data: { by: 'user' } }),
    Tool: (call) => ({ type: 'tool.requested', tool: tool(call) }),
    ToolDone: (call) => ({
      type: 'tool.completed',
      tool: tool(call),
      data: { result: call.value('result') },
    }),
    ToolFailed: (call) => ({
      type: 'tool.failed',
      tool: tool(call),
      data: { error: { message: call.text('message') } },
    }),
    ToolDenied: (call) => ({
      type: 'tool.denied',
      tool: tool(call),
      data: { by: 'policy', rule: call.token('rule') },
    }),
    Round: (call) => ({ endedCalls: call.value('ids') as string[] }),
    Ask: (call) => permissionRequest(tool(call), { what: call.text('prompt') }),
    Hint: (call) => ({
      type: 'attention.requested',
      data: { kind: 'permission', prompt: call.text('prompt') },
      unless: ['permission'],
    }),
    Idle: (call) => ({
      type: 'attention.requested',
      subject: 'idle',
      data: { kind: 'input', prompt: call.text('prompt') },
      unless: ['input'],
      outsideRun: true,
    }),
    Form: (call) => ({
      type: 'attention.requested',
      subject: call.identifier('form'),
      prompt: 'a form',
      data: {
        kind: 'form',
        prompt: call.text('words'),
        fields: schemaFields(call.object('schema')),
      },
    }),
    Filled: (call) =>
      call.flag('ok')
        ? {
            type: 'attention.answered',
            subject: call.identifier('form'),
            data: { answer: { values: formAnswers(call.object('values')) }, via: 'oob' },
          }
        : {
            type: 'attention.resolved',
            subject: call.identifier('form'),
            data: { resolution: 'dismissed' },
          },
    Subagent: (call) => ({
      type: 'delegation.subagent.started',
      subject: call.identifier('subagent'),
    }),
    SubagentDone: (call) => ({
      type: 'delegation.subagent.stopped',
      subject: call.identifier('subagent'),
    }),
    Agent: () => ({ type: 'agent.idle', data: {} }),
    Two: () => [
      { type: 'progress.status', data: { phase: 'a' } },
      { type: 'progress.status', data: { phase: 'b' } },
    ],
    Nothing: () => undefined,
  },
  run: (call) => call.token('turn'),
  subagent: (call) => call.identifier('helping'),
  requestHooks: {
    Ask: { terminal: 'afterwards', output: (_call, { behavior }) => behavior },
    Form: {
      terminal: 'meanwhile',
      accepts: (call) => call.flag('answerable'),
      output: (_call, { values }) => values && JSON.stringify(values),
    },
  },
});

/** Replaces every string, so that a test sees what passed it. */
export const stars = redactorOf(() => '***');

export function testAdapter(options: Partial<AdapterOptions> = {}): HookAdapter {
  let ids = 0;
  return definition.create({
    host: 'box',
    ceiling: 'metadata',
    redactor: stars,
    now: () => Date.UTC(2026, 0, 1),
    createId: () => `id-${String((ids += 1)).padStart(4, '0')}`,
    ...options,
  });
}

/** Returns a function that calls hooks of session `s` and returns their Events. */
export function hooksOf(adapter: HookAdapter = testAdapter()) {
  return (hook: string, members: Record<string, unknown> = {}): AepEvent[] =>
    adapter
      .handle({ ...members, session_id: 's', hook_event_name: hook })
      .map(({ event }) => event);
}

export function types(events: readonly AepEvent[]): string[] {
  return events.map(({ type }) => type);
}

/** Returns a copy as a disk or network returns it. */
export function stored(record: unknown): Record<string, unknown> {
  return JSON.parse(JSON.stringify(record)) as Record<string, unknown>;
}

/** A pipeline that does the same to every string. */
function redactorOf(text: (text: string) => string): Redactor {
  const value = (item: JsonValue): JsonValue => {
    if (typeof item === 'string') return text(item);
    if (typeof item !== 'object' || item === null) return item;
    return Array.isArray(item)
      ? item.map((one: JsonValue) => value(one))
      : Object.fromEntries(Object.entries(item).map(([name, one]) => [name, value(one)]));
  };
  return { text, value };
}
