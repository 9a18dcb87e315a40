export type {
  EditableSetting,
  Host,
  HostStore,
  Log,
  Metric,
  RouteHandler,
  RouteOptions,
  RouteRejection,
  StoredSession,
  UpgradeHandler,
} from './host.js';
export { type BatchLimits, toBatchLimits } from './batch-limits.js';
export type { DoctorContext, Finding } from './doctor.js';
export { json } from './json.js';
export {
  definePlugin,
  type Empty,
  type Lifecycle,
  type Plugin,
  type PluginValues,
} from './plugin.js';
export { defineService, type Needs, optional, type Service, type Services } from './service.js';
export { RouteError } from '@aepkit/utils/http';
