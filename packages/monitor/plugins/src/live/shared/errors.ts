import { AdapterError } from '@aepkit/adapters/kit';
import { HookError } from '@aepkit/agents/hooks';
import { InstallationError } from '@aepkit/agents/installation';
import { ConfigError } from '@aepkit/config';
import { RouteError } from '@aepkit/plugin';

/** Maps adapter, hook installation and settings errors to HTTP responses. */
export function mapHookError(error: unknown): RouteError | undefined {
  if (error instanceof AdapterError) {
    return new RouteError(400, error.code, error.message, { members: { path: error.path } });
  }
  // Only the owner's routes change settings and hooks, so these errors may include paths.
  if (
    error instanceof HookError ||
    error instanceof ConfigError ||
    error instanceof InstallationError
  ) {
    return new RouteError(409, error.code, error.message);
  }
  return undefined;
}
