import { DATA_FOLDER } from '@aepkit/history/storage';
import { ROUTES } from '@aepkit/model/api';
import { definePlugin } from '@aepkit/plugin';
import { ROUTE_REJECTIONS } from '@aepkit/plugin/internal';
import { serial } from '@aepkit/utils';

import { API, API_CALLS } from '../api/index.js';
import { describeCall, describeCaller } from './describe.js';
import { checkExposedCredentials } from './doctor.js';
import { appendAudit, type NewAuditEntry, readAudit } from './log.js';

/** Rejections are logged at most this often per route. */
const REJECTION_MS = 60_000;

/** Logs changes to the monitor and rejected attempts, and serves `GET /api/audit`. */
export const auditPlugin = definePlugin({
  name: 'audit',
  needs: { api: API, onCall: API_CALLS, onRejected: ROUTE_REJECTIONS, data: DATA_FOLDER },
  doctor: (values) => checkExposedCredentials(values),
  setup(host, { plugins }, { api, onCall, onRejected, data }) {
    const inOrder = serial();
    // The action has already happened, so a full disk must not turn its response into an error.
    const record = (entry: NewAuditEntry): Promise<void> =>
      inOrder(() => appendAudit(data, entry)).catch((error: unknown) => {
        host.logger.error({ ...entry, err: error }, 'cannot write the audit log');
      });

    onCall(async (call) => {
      const text = describeCall(call);
      if (text === undefined) return;
      const isGuest = !call.caller.scopes.has('owner');
      await record({ outcome: 'done', by: describeCaller(call.caller), text, isGuest });
    });

    const rejectedAt = new Map<string, number>();
    onRejected(({ code, method, path }) => {
      const route = `${method} ${path}`;
      const isRecent = performance.now() - (rejectedAt.get(route) ?? -Infinity) < REJECTION_MS;
      if (code !== 'proof-needed' || method === 'GET' || isRecent) return;
      rejectedAt.set(route, performance.now());
      void record({ outcome: 'rejected', by: 'a program that read owner-token', text: route });
    });

    api(ROUTES['GET /api/audit'], async () => ({ entries: await inOrder(() => readAudit(data)) }));

    return {
      ready() {
        if (plugins.length === 0) return;
        const text = `Loaded the plugins ${plugins.join(', ')}`;
        void record({ outcome: 'done', by: 'the monitor', text });
      },
      close: () => inOrder(() => Promise.resolve()),
    };
  },
});
