import { hasSessionPrefix, normalizePrefix } from '@aepkit/envelope/internal';
import { definePlugin, json, type ReadableLog } from '@aepkit/plugin';

import { httpError } from '../http-statuses.js';
import { readObject, withLog } from './store-routes.js';

const NOT_OFFERED =
  "this server's log can't erase. That takes a collector on files or PostgreSQL. JetStream can't change a stored message, so limit how long it keeps Events with --store-days. A relay forgets its Events when it restarts";

/** Serves `POST /erase`, which lowers the stored Events under a prefix to the level `none`. */
export const erasePlugin = definePlugin({
  name: 'erase',
  setup(host) {
    const { logger } = host;
    const { events: log } = host.store;
    host.route('/erase', ['POST'], 'owner', async (c) => {
      const erase = log.erase?.bind(log);
      if (erase === undefined) throw httpError('not-offered', NOT_OFFERED);
      const { prefix, dryRun } = parseRequest(await readObject(c));
      if (!dryRun) logger.warn({ prefix }, 'erasing the Events under a prefix');
      const erased = await withLog(logger, 'erase', async () => {
        await log.shared?.sync();
        return await erase(prefix, { dryRun });
      });
      if (dryRun) return json(erased);
      // Checked last, since an erasure also removes what a crash has left, which no reader sees.
      if (erased.events === 0 && !(await withLog(logger, 'erase', () => hasSession(log, prefix)))) {
        throw httpError(
          'unknown-prefix',
          `no stored session is under ${JSON.stringify(prefix)}, so nothing was erased. Check its spelling`,
        );
      }
      logger.warn({ prefix, ...erased }, 'erased the Events under a prefix');
      return json(erased);
    });
  },
});

/** Envelopes outlast an erasure, so this tells a repeated one from a mistyped prefix. */
async function hasSession(log: ReadableLog, prefix: string): Promise<boolean> {
  const hint = { sessionPrefixes: [prefix] };
  const start = { type: 'offset', offset: 0, skipEvicted: true } as const;
  for await (const steps of log.replay(start, log.offset(), hint)) {
    for (const step of steps) {
      if (step.type === 'event' && hasSessionPrefix(step.wire.event.session, [prefix])) return true;
    }
  }
  return false;
}

/** A misspelled or mistyped `dryRun` must not erase anything. */
function parseRequest({ prefix: text, dryRun = false, ...rest }: Record<string, unknown>) {
  const prefix = typeof text === 'string' ? normalizePrefix(text) : '';
  if (prefix === '' || typeof dryRun !== 'boolean' || Object.keys(rest).length > 0) {
    const example = '{"prefix":"cust-7/","dryRun":true}';
    throw httpError('invalid-request', `send a prefix and at most dryRun, as in ${example}`);
  }
  return { prefix, dryRun };
}
