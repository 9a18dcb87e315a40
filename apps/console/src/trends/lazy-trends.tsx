import type { ComponentType } from 'preact';
import { useEffect, useState } from 'preact/hooks';

import { LoadError } from '../load.js';

/** The view "Trends". Its script is loaded on demand, to keep the first view small. */
export function LazyTrends() {
  const [{ View, error }, setState] = useState<{ View?: ComponentType; error?: unknown }>({});
  useEffect(() => {
    import('./trends.js').then(
      ({ Trends }) => setState({ View: Trends }),
      (thrown: unknown) => setState({ error: thrown }),
    );
  }, []);

  if (View !== undefined) return <View />;
  // Browsers remember a failed import, and an upgrade renames the script. So load the whole page.
  return (
    <main>
      <LoadError error={error} reload={() => location.reload()} />
    </main>
  );
}
