export { ConfigError, type ConfigErrorCode, type ConfigOrigin } from './errors.js';
export { type Resolved, resolveSettings, type Sources } from './resolve.js';
export {
  boolean,
  choice,
  folder,
  integer,
  list,
  type Row,
  type Setting,
  type Settings,
  string,
  type Values,
} from './setting.js';
export { endpointSettings, type EndpointValues } from './settings.js';
export { loadSettings, type SettingSources } from './settings-file.js';
