import { existsSync } from 'node:fs';

import { hookFolder } from '@aepkit/agents/folders';
import { readCommandSettings } from '@aepkit/agents/hook-client/protocol';
import { Service } from '@aepkit/agents/installation/service';
import { type DoctorContext, type Finding, ok, problem, warning } from '@aepkit/plugin/doctor';

/** Checks that hooks start the monitor, unless the login service does. */
export function* checkStart(
  { data, autostart }: { readonly data?: string | undefined; readonly autostart: boolean },
  { remote }: DoctorContext,
): Generator<Finding> {
  if (new Service().isInstalled) return;
  if (!autostart) {
    if (remote !== undefined) return;
    yield warning('nothing starts aepkit when you log in', 'Run: aep monitor autostart on');
    return;
  }
  // The start command begins with two paths: Node and aep.
  const missing = readCommandSettings(hookFolder(data))
    .start?.slice(0, 2)
    .find((file) => !existsSync(file));
  yield missing === undefined
    ? ok('agents start aepkit when they need it')
    : problem(`agents cannot start aepkit: ${missing} is gone`, 'Run once: aep monitor');
}
