import { expect, it } from 'vitest';

import { type EventItem, type ProducerConnection, SubscriptionConsumer } from '../src/index.js';
import { rig } from './support.js';

/**
 * Connects a consumer to a producer that sends one event at a time. The test decides how many are
 * processed.
 */
function pair() {
  const { producer, publish } = rig({ maxUnacknowledged: 1 });
  const waiting: EventItem[] = [];
  const processed: string[] = [];
  let connection: ProducerConnection | undefined;
  const consumer = new SubscriptionConsumer({
    source: 'agent:researcher',
    send: (text) => connection?.receive(text),
    onItem: (item) => item.type === 'event' && waiting.push(item),
  });
  const reconnect = (): void => {
    connection?.close();
    consumer.disconnected();
    connection = producer.connect({
      transport: 'test',
      send: (text) => {
        consumer.receive(text);
        return true;
      },
    });
    consumer.open();
  };
  const work = (count = Infinity): void => {
    for (let left = count; left > 0 && waiting.length > 0; left--) {
      const item = waiting.shift()!;
      processed.push(item.message.id);
      consumer.processed(item);
    }
  };
  reconnect();
  return { consumer, publish, processed, reconnect, work };
}

it.each([0, 1, 2, 3, 4])(
  'overlapping subscriptions lose nothing if the connection breaks after %i events of their replays [S-148]',
  (count) => {
    const { consumer, publish, processed, reconnect, work } = pair();
    publish('e1', { type: 'task.done', topic: 'urgent' });
    publish('e2');
    publish('e3', { topic: 'urgent' });
    publish('e4');
    const memory = consumer.subscribe({
      types: 'memory.*',
      delivery_mode: 'replayable',
      from_cursor: 'stream_01:0',
    });
    const urgent = consumer.subscribe({
      topic: 'urgent',
      delivery_mode: 'replayable',
      from_cursor: 'stream_01:0',
    });
    work(count);
    reconnect();
    work();
    expect(processed.toSorted()).toEqual(['e1', 'e2', 'e3', 'e4']);
    expect([memory.cursor, urgent.cursor]).toEqual(['stream_01:4', 'stream_01:4']);
  },
);

it.each([0, 1, 2, 3, 4])(
  'a slow subscription loses nothing if the connection breaks after %i events while another one replays [S-148]',
  (count) => {
    const { consumer, publish, processed, reconnect, work } = pair();
    consumer.subscribe({ types: 'memory.*', delivery_mode: 'replayable' });
    publish('e1');
    publish('e2');
    publish('e3', { topic: 'urgent' });
    publish('e4', { type: 'task.done', topic: 'urgent' });
    consumer.subscribe({
      topic: 'urgent',
      delivery_mode: 'replayable',
      from_cursor: 'stream_01:0',
    });
    work(count);
    reconnect();
    work();
    expect(processed.toSorted()).toEqual(['e1', 'e2', 'e3', 'e4']);
  },
);
