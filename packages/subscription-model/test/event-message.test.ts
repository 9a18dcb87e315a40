import { parseEvent } from '@aepkit/envelope';
import { buildEvent } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import {
  canMatchEvents,
  decodeEventMessage,
  encodeEventMessage,
  eventToMessage,
} from '../src/event-message.js';
import { compileFilter } from '../src/index.js';
import { parseMessage } from '../src/message.js';

describe('an Event as a message', () => {
  it('eventToMessage returns a valid message', () => {
    const made = eventToMessage(buildEvent({ id: 'e-1', run: 'r1', cause: 'e-0' }));
    expect(made).toEqual({
      aep_version: '0.1',
      id: expect.stringContaining('e-1'),
      type: 'tool.requested',
      source: 'aep://test/agent/a1/session/s1',
      created_at: '2026-01-01T00:00:00.000Z',
      payload: { tool: { name: 'shell' } },
      session_id: 's1',
      task_id: 'r1',
      causation_id: 'e-0',
    });
    expect(parseMessage(JSON.stringify(made))).toEqual(made);
    expect(eventToMessage(buildEvent({ data: undefined })).payload).toEqual({});
  });

  it.each([',"data":{"big":18014398509481985,"text":"\\u00e9"},"more":1}', '}'])(
    'an Event that ends with %s survives as a message, byte for byte',
    (end) => {
      const json = JSON.stringify(buildEvent({ data: undefined })).slice(0, -1) + end;
      const text = encodeEventMessage(parseEvent(json));
      expect(parseMessage(text)).toMatchObject(eventToMessage(parseEvent(json).event));
      expect(decodeEventMessage(text)?.json).toBe(json);
    },
  );

  it('extension attributes that are not strings still give a valid message', () => {
    const event = { ...buildEvent(), target: true, topic: 2n ** 64n, conversationid: 0 };
    expect(parseMessage(JSON.stringify(eventToMessage(event)))).toMatchObject({
      target: 'true',
      topic: '18446744073709551616',
      conversation_id: '0',
    });
  });

  it.each([
    { types: ['*'] },
    { types: ['x.*'] },
    { types: ['*.failed'] },
    { types: ['*.shop.*'] },
    { types: ['agent.session.*'] },
    { types: ['x.acme_corp.x3d.done'] },
    { types: ['memory.*', 'tool.*'] },
    { types: ['session.*', 'agent.session.*'] },
    { types: ['session.started', 'agent.*'] },
    { source: ['demo', 'aep://demo'] },
    { topic: 'orders' },
  ])('canMatchEvents accepts %j', (filter) => {
    expect(canMatchEvents(compileFilter(filter))).toBe(true);
  });

  it.each([
    [{ types: 'memory.*' }, 'one of agent, session, run'],
    [{ types: 'tool' }, 'types can never match'],
    [{ types: 'x.shop.placed' }, 'types can never match'],
    [{ types: ['tool.*', 'session.*'] }, 'delivered as agent.session.*'],
    [{ types: ['session.*', 'agent.session.started'] }, 'delivered as agent.session.*'],
    [{ types: 'x.claude-code.*' }, 'delivered as x.claude_code.*'],
    [{ source: 'demo' }, 'source is a URI'],
  ])('canMatchEvents explains what is wrong with %j', (filter, explanation) => {
    expect(canMatchEvents(compileFilter(filter))).toContain(explanation);
  });

  it('eventToMessage returns an id that no other source can have', () => {
    const [one, two] = ['aep://a', 'aep://b'].map(
      (source) => eventToMessage(buildEvent({ id: 'same', source })).id,
    );
    expect(one).not.toBe(two);
  });

  it('eventToMessage never returns a control message, and makes every type valid here', () => {
    expect(eventToMessage(buildEvent({ type: 'session.started' })).type).toBe(
      'agent.session.started',
    );
    expect(eventToMessage(buildEvent({ type: 'x.acme-corp.3d.done' })).type).toBe(
      'x.acme_corp.x3d.done',
    );
    expect(eventToMessage(buildEvent({ type: 'x.acme.build.done' })).type).toBe(
      'x.acme.build.done',
    );
  });
});
