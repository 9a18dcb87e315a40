import { AdapterError } from '@aepkit/adapter-kit';
import { HookError } from '@aepkit/agents/hooks';
import { ConfigError } from '@aepkit/config';
import { InstallationError } from '@aepkit/installation';
import { RouteError } from '@aepkit/plugin';

/** Returns the error response for an error of an adapter, of installed hooks, or of settings. */
export function mapHookError(error: unknown): RouteError | undefined {
  if (error instanceof AdapterError) {
    return new RouteError(400, error.code, error.message, {}, { path: error.path });
  }
  // Only routes of the owner change settings and hooks, so their errors may name files.
  if (
    error instanceof HookError ||
    error instanceof ConfigError ||
    error instanceof InstallationError
  ) {
    return new RouteError(409, error.code, error.message);
  }
  return undefined;
}
