export { ConfigError, type ConfigErrorCode, type ConfigOrigin } from './errors.js';
export { describeSettings, flagHelp, flagUsage, settingsReference } from './reference.js';
export { type Resolved, resolveSettings, type Sources } from './resolve.js';
export type { Setting, Settings, Values } from './setting.js';
export {
  collectorSettings,
  type CollectorValues,
  endpointSettings,
  type EndpointValues,
  relaySettings,
  type RelayValues,
} from './settings.js';
export {
  changeSettings,
  configPath,
  loadSettings,
  type SettingChanges,
  type SettingSources,
} from './settings-file.js';
