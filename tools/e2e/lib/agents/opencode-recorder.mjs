// A plugin for both versions of OpenCode. For `--trace`, it writes down all that a plugin gets.
import { appendFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

function record(hook, payload) {
  const line = JSON.stringify({ hook, time: Date.now(), payload });
  appendFileSync(join(homedir(), 'hooks.jsonl'), `${line}\n`);
}

const recordCall = (hook) => async (input, output) => record(hook, { input, output });

export default {
  id: 'recorder',

  server: async () => ({
    'chat.message': recordCall('chat.message'),
    'tool.execute.before': recordCall('tool.execute.before'),
    dispose: recordCall('dispose'),
    event: async ({ event }) => record('event', event),
  }),

  setup(context) {
    // OpenCode 1 calls this too.
    if (context.location === undefined) return undefined;
    const stop = new AbortController();
    record('setup', { location: context.location });
    void (async () => {
      for await (const event of context.event.subscribe({ signal: stop.signal })) {
        record('event', event);
      }
    })();
    return () => {
      stop.abort();
      record('dispose', {});
    };
  },
};
