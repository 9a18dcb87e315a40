// Services that every endpoint provides. Few plugins need them, so they aren't part of `Host`.
import type { AccessErrorCode } from '@aepkit/access';
import type { ConfigOrigin, Setting, SettingChanges, SettingSources } from '@aepkit/config';

import { defineService, type Service } from './service.js';

/** Reads and changes the settings of a running endpoint. */
export interface SettingsControl {
  /** Where the settings come from. */
  readonly sources: SettingSources;
  /** Reads the settings file now, and applies the live settings. Rejects if they are invalid. */
  reload(): Promise<unknown>;
  /** Returns every plugin's settings with `editable: true`, with their current values. */
  editable(): readonly EditableSetting[];
  /**
   * Changes settings with `editable: true`: it runs the plugins' checks, writes the settings file,
   * and applies the values. If it rejects, the old values stay. Call it only for the owner.
   *
   * @throws ConfigError, EndpointError
   */
  change(changes: SettingChanges): Promise<void>;
}

/** A setting that the owner can change while the endpoint runs. */
export interface EditableSetting {
  readonly key: string;
  readonly setting: Setting;
  /** Name of its plugin. Undefined for a setting of the endpoint. */
  readonly plugin: string | undefined;
  readonly value: Setting['default'];
  readonly origin: ConfigOrigin;
}

/** The service for a plugin that lets the owner edit settings. */
export const SETTINGS: Service<SettingsControl> = defineService('@aepkit/plugin/settings');

/** The endpoint removes every service worker at its origin, except those allowed here. */
export interface ServiceWorkers {
  /** Lets browsers on other machines install the script at this path. */
  allow(path: string): void;
  /**
   * Adds a listener for when a browser on this machine has a worker for this origin. Only another
   * program can have installed it, so that browser's secrets are no longer safe. If the listener
   * rejects, the worker stays and is reported again. It gets the Host header of the request.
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
  /** The pattern of the route, such as `/hooks/:agent`. */
  readonly path: string;
}

/** Adds a listener for requests that the access rules refuse at a path of `Host.route`. */
export const ROUTE_REJECTIONS: Service<(listener: (rejection: RouteRejection) => void) => void> =
  defineService('@aepkit/plugin/route-rejections');
