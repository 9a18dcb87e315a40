import { join } from 'node:path';

import type { Log } from '@aepkit/plugin';
import { serial } from '@aepkit/utils';
import { orMissing, readPrivateFile, replaceFile } from '@aepkit/utils/files';
import type { PushSubscription, VapidKeys } from 'web-push';

interface FileContent {
  readonly vapid: VapidKeys;
  readonly subscriptions: Readonly<Record<string, PushSubscription>>;
}

/** The push subscriptions, and the key of the collector (RFC 8292), in a private file. */
export class Subscriptions {
  /** By the id of the browser key. */
  readonly all: Map<string, PushSubscription> = new Map<string, PushSubscription>();
  readonly #file: string;
  readonly #inOrder = serial();
  #vapid: VapidKeys | undefined;

  constructor(data: string) {
    this.#file = join(data, 'web-push.json');
  }

  /** Reads the file. If it is unusable, each phone subscribes again when it opens the page. */
  async load(log: Log): Promise<void> {
    try {
      const text = await orMissing(readPrivateFile(this.#file));
      if (text === undefined) return;
      const { vapid, subscriptions } = JSON.parse(text) as FileContent;
      for (const [id, each] of Object.entries(subscriptions)) this.all.set(id, each);
      this.#vapid = vapid;
    } catch {
      // The message of `JSON.parse` would quote the private key.
      log.warn(
        { file: this.#file },
        'cannot read the push subscriptions. Open the page on your phone',
      );
    }
  }

  /** Returns the key of the collector. It is created at its first use. */
  async findVapid(): Promise<VapidKeys> {
    const { generateVAPIDKeys } = await import('web-push');
    this.#vapid ??= generateVAPIDKeys();
    return this.#vapid;
  }

  /** Writes the file. */
  save(): Promise<void> {
    return this.#inOrder(async () => {
      const vapid = await this.findVapid();
      const content: FileContent = { vapid, subscriptions: Object.fromEntries(this.all) };
      await replaceFile(this.#file, `${JSON.stringify(content)}\n`);
    });
  }
}
