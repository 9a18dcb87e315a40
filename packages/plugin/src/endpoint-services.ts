// Services that every endpoint provides. Only our plugins need them, so they aren't in `Host`.
import type { AccessErrorCode } from '@aepkit/access';
import type { ConfigOrigin, Setting, SettingSources } from '@aepkit/config';
import type { SettingChanges } from '@aepkit/config/internal';

import { defineService, type Service } from './service.js';

/** Reads and changes the settings of a running endpoint. */
export interface SettingsControl {
  /** Where the settings come from. */
  readonly sources: SettingSources;
  /**
   * Rereads the settings file, and applies the live settings.
   *
   * @throws ConfigError or EndpointError if they're invalid
   */
  reload(): Promise<unknown>;
  /** Returns every plugin's settings with `editable: true`, with their current values. */
  editable(): readonly EditableSetting[];
  /**
   * Validates, saves and applies changes to `editable` settings. Only call it on the owner's
   * behalf.
   *
   * @throws ConfigError or EndpointError if a change is rejected. The old values stay in effect
   */
  change(changes: SettingChanges): Promise<void>;
  /** Whether the reload in progress is for a `change`, rather than for the file. */
  readonly isChanging: boolean;
}

/** A setting that the owner can change while the endpoint runs. */
export interface EditableSetting {
  readonly key: string;
  readonly setting: Setting;
  /** The plugin that defines it, or undefined for the endpoint's own settings. */
  readonly plugin: string | undefined;
  readonly value: Setting['default'];
  readonly origin: ConfigOrigin;
}

/** The service for a plugin that lets the owner edit settings. */
export const SETTINGS: Service<SettingsControl> = defineService('@aepkit/plugin/settings');

/** Files that an endpoint reads again every second, on SIGHUP and on `POST /reload`. */
export interface FileReload {
  /** The value of the label `files` in `aep_reload_failed`. */
  readonly name: string;
  /** What it means if `load` rejects. It's logged once, along with the error. */
  readonly problem: string;
  load(): Promise<void>;
}

/** Lets a plugin reload a file along with the tokens, even while the settings file is invalid. */
export const FILE_RELOADS: Service<(reload: FileReload) => void> = defineService(
  '@aepkit/plugin/file-reloads',
);

/** The endpoint removes every service worker at its origin, except those allowed here. */
export interface ServiceWorkers {
  /** Lets browsers on other machines install the script at this path. */
  allow(path: string): void;
  /**
   * Calls `listener` with the Host header when a local browser has a service worker on this origin.
   * Only another program can have installed it, so that browser's secrets are compromised. If the
   * listener rejects, the worker stays and is reported again.
   */
  onForeign(listener: (host: string) => Promise<void>): void;
}

/** The service for a plugin that serves a page, or gives secrets to browsers. */
export const SERVICE_WORKERS: Service<ServiceWorkers> = defineService(
  '@aepkit/plugin/service-workers',
);

/** A request that the access rules refused. It contains nothing that the caller controls. */
export interface RouteRejection {
  readonly code: AccessErrorCode;
  readonly method: string;
  /** The route pattern, such as `/hooks/:agent`. */
  readonly path: string;
}

/** Lets a plugin listen for denied requests to any `Host.route`. */
export const ROUTE_REJECTIONS: Service<(listener: (rejection: RouteRejection) => void) => void> =
  defineService('@aepkit/plugin/route-rejections');

/** Starts the id of a notice about a refused link, which is how `aep status` picks them. */
export const REFUSED_LINK_PREFIX = 'upstream-refused-';
