import { useEffect } from 'preact/hooks';

import { connection, isPlain } from '../../data/live.js';
import { useResource } from '../../data/load.js';
import { preferences } from '../../data/preferences.js';
import { api, isPaired } from '../../data/source.js';
import { navigate } from '../../lib/route.js';
import { Empty } from '../../ui/states.js';

/** A newcomer may have sent a few Events by hand before opening the page. */
const MAX_TRIAL_SESSIONS = 10;

/** Now's empty state. It redirects to the welcome screen if no agent has been set up yet. */
export function AllClear({ isEmpty }: { isEmpty: boolean }) {
  const mayBeNew = isPaired() && !preferences.value.isWelcomed && preferences.value.person === '';
  const { data: isNew, error } = useResource(mayBeNew ? 'new' : undefined, checkIfNew);
  useEffect(() => {
    if (isNew) navigate('welcome', { replace: true });
  }, [isNew]);
  if (!isEmpty || (mayBeNew && isNew !== false && error === undefined)) return null;
  if (connection.value.hasFailed) return null;
  return (
    <Empty title="All clear">
      <a class="address" href="settings">
        Connected agents
      </a>{' '}
      show up here once you give them a task. Everything that has arrived is under{' '}
      <a class="address" href="inspect">
        Events
      </a>
      .
    </Empty>
  );
}

async function checkIfNew(): Promise<boolean> {
  const { sessions, next } = await api.call('GET /api/sessions', { limit: MAX_TRIAL_SESSIONS });
  if (next !== undefined || !sessions.every(isPlain)) return false;
  return !(await api.call('GET /api/setup')).agents.some(({ connected }) => connected);
}
