// Some agents need one more step that only the user can take, such as trusting the new hooks.
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';

import { sessions } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { sentence } from '../../lib/format.js';
import { useReloadOnFocus } from '../../lib/hooks.js';
import { extraBanner } from '../../shell/banners.js';
import * as icons from '../../ui/icons.js';
import { Banner, BannerAction } from '../../ui/states.js';

const RELOAD_MS = 5000;

/** Warnings from setup steps that failed without blocking the setup. */
export const notes = signal<readonly string[]>([]);

/** Shows a banner until every connected agent's remaining steps are done. */
export function remindOfNextSteps(): void {
  extraBanner.value = <NextSteps />;
}

function dismiss(): void {
  extraBanner.value = undefined;
}

function NextSteps() {
  const refresh = { revision: sessions.value, throttleMs: RELOAD_MS };
  const { data, reload } = useLoad('GET /api/setup', {}, refresh);
  useReloadOnFocus(reload);
  const problems = data?.agents.flatMap((agent) => (agent.connected ? agent.problems : []));
  const steps = (problems ?? []).map(sentence);
  const lines = [...steps, ...notes.value];
  const isDone = problems !== undefined && lines.length === 0;
  useEffect(() => {
    if (isDone) dismiss();
  }, [isDone]);
  if (lines.length === 0) return null;
  const action = <BannerAction label="Dismiss" onClick={dismiss} />;
  return (
    <Banner icon={icons.info} action={action}>
      <b>{steps.length > 0 ? 'Almost there' : 'Connected'}</b> {lines.join('. ')}.
    </Banner>
  );
}
