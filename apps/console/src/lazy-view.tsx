import type { ComponentType } from 'preact';
import { useEffect, useState } from 'preact/hooks';

import { LoadError } from './load.js';

/** Returns a view whose script is loaded on demand, to keep the first view small. */
export function lazyView(load: () => Promise<ComponentType>): ComponentType {
  return function LazyView() {
    const [{ View, error }, setState] = useState<{ View?: ComponentType; error?: unknown }>({});
    useEffect(() => {
      load().then(
        (loaded) => setState({ View: loaded }),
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
  };
}
