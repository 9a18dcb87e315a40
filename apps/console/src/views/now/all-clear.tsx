import { useEffect } from 'preact/hooks';

import { useResource } from '../../data/load.js';
import { preferences } from '../../data/preferences.js';
import { api, isPaired } from '../../data/source.js';
import { NewSessionButton } from '../../launch/entry.js';
import { go } from '../../shell/route.js';
import { Empty } from '../../ui/states.js';

/** Nothing is going on. If nothing ever has, the owner is taken to the first run. */
export function AllClear() {
  const mayBeNew = isPaired() && !preferences.value.isWelcomed && preferences.value.person === '';
  const { data: isNew, error } = useResource(mayBeNew ? 'new' : undefined, checkIfNew);
  useEffect(() => {
    if (isNew) go('welcome', { replace: true });
  }, [isNew]);
  if (mayBeNew && isNew !== false && error === undefined) return null;
  return (
    <Empty title="All clear" action={<NewSessionButton />}>
      Start an agent in any terminal and it shows up here.
    </Empty>
  );
}

async function checkIfNew(): Promise<boolean> {
  if ((await api.call('GET /api/sessions', { limit: 1 })).sessions.length > 0) return false;
  return !(await api.call('GET /api/setup')).agents.some(({ connected }) => connected);
}
