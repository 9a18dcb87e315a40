export type {
  Host,
  HostStore,
  Logger,
  Metric,
  ReadableLog,
  RouteHandler,
  RouteOptions,
  UpgradeHandler,
} from './host.js';
export type { DoctorContext, Finding } from './doctor.js';
export { StateError, type StateErrorCode } from './errors.js';
export type { Ignored, IgnoredInput, IgnoredTotal } from './ignored.js';
export { json } from './json.js';
export type { LogOptions, LogProvider, ProvidedLog } from './log-provider.js';
export {
  definePlugin,
  type Empty,
  type Lifecycle,
  type Plugin,
  type PluginValues,
} from './plugin.js';
export { defineService, type Needs, optional, type Service, type Services } from './service.js';
export type {
  Notice,
  Notices,
  SessionRef,
  StandardSchema,
  State,
  StateDefinition,
  StateStore,
} from './state.js';
export { RouteError } from '@aepkit/utils/http';
export type { RejectedRequest } from '@aepkit/utils/http';
