import { agentFolderVariables } from '@aepkit/agents/hook-client';
import { Service, ServiceError } from '@aepkit/agents/installation/service';
import { ROUTES } from '@aepkit/model/api';
import { definePlugin, optional, RouteError } from '@aepkit/plugin';
import { type Finding, ok, warning } from '@aepkit/plugin/doctor';
import { SETTINGS } from '@aepkit/plugin/internal';

import { API } from '../../core/index.js';
import { PROGRAM } from './program.js';

/** Adds the routes at `/api/setup/service`, which start the monitor at each login. */
export const loginServicePlugin = definePlugin({
  name: 'login-service',
  needs: { api: API, program: optional(PROGRAM), settings: SETTINGS },
  doctor: checkService,
  setup(_host, _values, { api, program, settings: { sources } }) {
    const service = new Service();
    const status = () => ({ installed: service.isInstalled, file: service.file });
    // The service runs without flags, so it would start a different monitor than this one.
    const installation =
      (sources.flags?.data ?? sources.config) === undefined ? program?.installation : undefined;

    async function install(): Promise<void> {
      if (installation === undefined) {
        const detail =
          'the service cannot start a monitor with --data or --config. Move your settings to the default settings file';
        throw new RouteError(409, 'no-service', detail);
      }
      await service.install(installation, await agentFolderVariables());
      try {
        await service.register();
      } catch (error) {
        await service.unregister();
        throw error;
      }
    }

    api(ROUTES['GET /api/setup/service'], async () => ({
      ...status(),
      text: installation && (await service.preview(await agentFolderVariables())),
    }));
    api(ROUTES['PUT /api/setup/service'], () => install().then(status, rethrowAsRouteError));
    api(ROUTES['DELETE /api/setup/service'], () =>
      service.unregister().then(status, rethrowAsRouteError),
    );
  },
});

async function* checkService(): AsyncGenerator<Finding> {
  const { installed, running, current, log } = await new Service().status();
  if (!installed) return;
  const remedy = 'Run: aep monitor autostart on';
  if (!current) yield warning('the service belongs to another copy of aepkit', remedy);
  else if (running) yield ok('the service starts aepkit when you log in');
  else yield warning(`the service isn't running. See its log: ${log}`, remedy);
}

function rethrowAsRouteError(error: unknown): never {
  throw error instanceof ServiceError ? new RouteError(409, 'no-service', error.message) : error;
}
