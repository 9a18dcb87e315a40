import { list } from '@aepkit/config';
import { definePlugin } from '@aepkit/plugin';

import { checkFolders, resolveFolders } from './folders.js';
import { Follower, positionsOf } from './follower.js';

/**
 * Ingests Events from all JSONL logs under the `follow` folders (AEP-0003 §3.1). Links are
 * followed, and each log is read once however many lead to it. When a link such as
 * `releases/current` moves on, the old logs are read for another minute. Reading pauses while the
 * history's disk is full. Invalid or oversized lines, and Events for another sender's session, are
 * skipped and counted in `aep_follow_skipped_lines_total`.
 */
export const followPlugin = definePlugin({
  name: 'follow',
  settings: {
    follow: list({
      path: true,
      help: 'Absolute paths of folders with JSONL Event logs. The monitor ingests new lines as they are written.',
    }),
  },
  check(values) {
    resolveFolders(values.follow);
  },
  doctor: (values) => checkFolders(resolveFolders(values.follow)),
  async setup(host, values) {
    const { hub, logger, ignored } = host;
    const folders = resolveFolders(values.follow);
    const maxLineBytes = values['max-event-bytes'];
    const followers = await Promise.all(
      folders.map(async (folder) => {
        const positions = await host.state.open(positionsOf(folder));
        return new Follower({ folder, positions, hub, logger, ignored, maxLineBytes });
      }),
    );
    if (followers.length === 0) return undefined;

    host.metric({
      name: 'aep_follow_skipped_lines_total',
      help: 'Lines in followed logs that were invalid or rejected.',
      read: () => followers.reduce((sum, { skipped }) => sum + skipped, 0),
    });
    return {
      ready() {
        for (const follower of followers) follower.start();
      },
      describe: () => `following ${folders.join(', ')}`,
      async stop() {
        await Promise.all(followers.map((follower) => follower.stop()));
      },
    };
  },
});

export { followPlugin as default };
