import { existsSync } from 'node:fs';

import { ROUTES } from '@aepkit/api';
import { agentFolderVariables } from '@aepkit/hook-client';
import { installPaths } from '@aepkit/installation';
import { selectVariables, Service, ServiceError } from '@aepkit/installation/service';
import { definePlugin, optional, RouteError } from '@aepkit/plugin';
import { API } from '@aepkit/plugin-core';

import { PROGRAM } from '../hooks/index.js';

/** Adds the routes at `/api/setup/service`, which start the collector at each login. */
export const loginServicePlugin = definePlugin({
  name: 'login-service',
  needs: { api: API, program: optional(PROGRAM) },
  setup({ sources }, _values, { api, program }) {
    const service = new Service();
    const describe = () => ({ installed: existsSync(service.file), file: service.file });

    async function install(): Promise<void> {
      // The service gets no flags, so it would start another collector than this one.
      if (program === undefined || (sources.flags?.data ?? sources.config) !== undefined) {
        const detail =
          'the service cannot start a collector with --data or --config. Put your settings into the usual file';
        throw new RouteError(409, 'no-service', detail);
      }
      const { node, main } = installPaths();
      // First, so that nothing is copied on a machine without a service manager.
      await service.write({ node, main, env: selectVariables(await agentFolderVariables()) });
      try {
        await program.installation.keep();
        await service.register();
      } catch (error) {
        await service.unregister();
        throw error;
      }
    }

    api(ROUTES['GET /api/setup/service'], describe);
    api(ROUTES['PUT /api/setup/service'], () => install().then(describe, throwForCaller));
    api(ROUTES['DELETE /api/setup/service'], () =>
      service.unregister().then(describe, throwForCaller),
    );
    return undefined;
  },
});

function throwForCaller(error: unknown): never {
  throw error instanceof ServiceError ? new RouteError(409, 'no-service', error.message) : error;
}
