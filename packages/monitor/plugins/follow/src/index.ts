import { list } from '@aepkit/config';
import { definePlugin } from '@aepkit/plugin';
import { DATA_FOLDER } from '@aepkit/storage';

import { checkFolders, resolveFolders } from './folders.js';
import { Follower } from './follower.js';

/**
 * Stores the Events of all JSONL logs below the folders of the setting `follow` (AEP-0003 §3.1).
 */
export const followPlugin = definePlugin({
  name: 'follow',
  settings: {
    follow: list({
      help: 'Folders with logs of Events (JSONL), as absolute paths. The collector stores their lines as they are written.',
    }),
  },
  needs: { data: DATA_FOLDER },
  check(values) {
    resolveFolders(values.follow);
  },
  doctor: (values) => checkFolders(resolveFolders(values.follow)),
  setup(host, values, { data }) {
    const { hub, log, ignored } = host;
    const folders = resolveFolders(values.follow);
    const maxLineBytes = values['max-event-bytes'];
    const followers = folders.map(
      (folder) => new Follower({ folder, data, hub, log, ignored, maxLineBytes }),
    );
    if (followers.length === 0) return undefined;

    host.metric({
      name: 'aep_follow_skipped_lines_total',
      help: 'Lines of followed logs that were not Events, or that the hub rejected.',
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
