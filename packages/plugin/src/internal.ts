export {
  type EditableSetting,
  FILE_RELOADS,
  type FileReload,
  REFUSED_LINK_PREFIX,
  ROUTE_REJECTIONS,
  type RouteRejection,
  SERVICE_WORKERS,
  type ServiceWorkers,
  SETTINGS,
  type SettingsControl,
} from './endpoint-services.js';
