import { connect as connectSocket } from '@aepkit/client';
import { type Client, connect as connectHttp, type SavedPosition } from '@aepkit/client/http';
import type { AepEvent } from '@aepkit/envelope';
import { connect as connectModel } from '@aepkit/subscription-model/client';

import { token } from '../../test/integration/cluster.js';
import { Ledger } from './ledger.js';

export const KINDS = ['SSE', 'WebSocket', 'subscription model'] as const;
export const BACKOFF = { minBackoffMs: 50, maxBackoffMs: 500 };

/** A program that reads Events, and keeps nothing but its cursor and positions between runs. */
export class Consumer {
  readonly name: string;
  readonly ledger = new Ledger();
  readonly #kind: (typeof KINDS)[number];
  readonly #url: string;
  readonly #type: string | undefined;
  readonly #positions = new Map<string, SavedPosition>();
  #cursor: string | undefined;
  #stop = new AbortController();
  #running: Promise<void> | undefined;

  constructor(habit: string, kind: (typeof KINDS)[number], url: string, type?: string) {
    this.name = `the ${habit} ${kind} consumer`;
    this.#kind = kind;
    this.#url = url;
    this.#type = type;
  }

  expect(id: string, type: string, round: number): void {
    if (this.#type === undefined || this.#type === type) this.ledger.due.set(id, round);
  }

  start(): void {
    this.#stop = new AbortController();
    this.#running = this.#read().catch((error: unknown) => {
      this.ledger.problems.push(String(error));
    });
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #read(): Promise<void> {
    const type = this.#type;
    const loadCursor = () => this.#cursor;
    const saveCursor = (cursor: string) => void (this.#cursor = cursor);
    const options = {
      from: 'all',
      signal: this.#stop.signal,
      onStatus: (status: { type: string }) => {
        if (status.type === 'gap') this.ledger.gaps += 1;
      },
    } as const;

    if (this.#kind === 'subscription model') {
      await using client = connectModel(this.#url, { token, ...BACKOFF });
      const filter = { types: type ?? '*' };
      const cursorStore = { load: loadCursor, save: saveCursor };
      for await (const message of client.subscribe({ ...options, filter, cursorStore })) {
        this.ledger.receive(message.aep_event as AepEvent);
      }
      return;
    }

    const connect = this.#kind === 'SSE' ? connectHttp : connectSocket;
    await using client: Client = connect(this.#url, { token, ...BACKOFF });
    const filter = type === undefined ? {} : { type };
    const positions = {
      load: () => [...this.#positions.values()],
      save: (changed: readonly SavedPosition[]) => {
        for (const position of changed) this.#positions.set(position.session, position);
      },
      loadCursor,
      saveCursor,
    };
    for await (const event of client.subscribe({ ...options, filter, positions })) {
      this.ledger.receive(event);
    }
  }
}
