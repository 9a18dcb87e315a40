export {
  type EditableSetting,
  ROUTE_REJECTIONS,
  type RouteRejection,
  SERVICE_WORKERS,
  type ServiceWorkers,
  SETTINGS,
  type SettingsControl,
} from './endpoint-services.js';
