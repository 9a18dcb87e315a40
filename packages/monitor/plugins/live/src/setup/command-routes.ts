import { ROUTES } from '@aepkit/api';
import type { AddRoute } from '@aepkit/api/server';
import type { Installation } from '@aepkit/installation';
import { RouteError } from '@aepkit/plugin';

/** Adds the routes with which set-up puts `aep` on the PATH. Only the owner may use them. */
export function commandRoutes(api: AddRoute, installation: Installation | undefined): void {
  const requireInstallation = (): Installation => {
    if (installation !== undefined) return installation;
    throw new RouteError(
      409,
      'no-hook-command',
      'this collector runs as a library, without the aep command. Run: aep setup',
    );
  };
  api(ROUTES['GET /api/setup/command'], () => requireInstallation().commandStatus());
  api(ROUTES['POST /api/setup/command'], () => requireInstallation().addCommand());
}
