import { useRef, useState } from 'preact/hooks';

import { errorText } from '../data/source.js';

/**
 * For work that a click starts. `run` starts it, unless earlier work is still in flight. `alert` is
 * a paragraph that says why it failed.
 */
export function useAction() {
  const [state, setState] = useState<{ isBusy: boolean; error?: string }>({ isBusy: false });
  // Two clicks can come before the next render.
  const isRunning = useRef(false);

  const run = (work: () => Promise<unknown>): void => {
    if (isRunning.current) return;
    isRunning.current = true;
    setState({ isBusy: true });
    work()
      .then(
        () => setState({ isBusy: false }),
        (error: unknown) => setState({ isBusy: false, error: errorText(error) }),
      )
      .finally(() => {
        isRunning.current = false;
      })
      .catch(() => undefined);
  };

  const alert = state.error !== undefined && (
    <p class="alert bad" role="alert">
      {state.error}
    </p>
  );
  return { run, isBusy: state.isBusy, alert };
}

/** Returns an `onSubmit` handler that passes on the form's values, and stays on the page. */
export function withValues(submit: (values: FormData) => void): (event: SubmitEvent) => void {
  return (event) => {
    event.preventDefault();
    submit(new FormData(event.currentTarget as HTMLFormElement));
  };
}

/** As the `ref` of an input, focuses it when it appears and selects its text. */
export function takeFocus(input: HTMLInputElement | null): void {
  input?.focus();
  input?.select();
}
