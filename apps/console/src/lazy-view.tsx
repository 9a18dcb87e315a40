import { signal } from '@preact/signals';
import type { ComponentType } from 'preact';
import { useLayoutEffect } from 'preact/hooks';

import { LoadError } from './load.js';

/** Returns a view whose script is loaded on demand, to keep the first view small. */
export function lazyView<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
): ComponentType<Props> {
  const script = signal<{ readonly View?: ComponentType<Props>; readonly error?: unknown }>({});

  return function LazyView(props) {
    const { View, error } = script.value;
    useLayoutEffect(() => {
      if (View !== undefined) return;
      load().then(
        (loaded) => {
          script.value = { View: loaded };
        },
        (thrown: unknown) => {
          script.value = { error: thrown };
        },
      );
    }, []);

    if (View !== undefined) return <View {...props} />;
    // Browsers remember a failed import, and an upgrade renames the script. So load the whole page.
    return (
      <main>
        <LoadError error={error} reload={() => location.reload()} />
      </main>
    );
  };
}
