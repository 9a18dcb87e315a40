export { changeSettings, saveSettings, type SettingChanges } from './change-settings.js';
export { ConfigError, type ConfigErrorCode, type ConfigOrigin } from './errors.js';
export { describeSettings, flagHelp, flagUsage, settingsList } from './reference.js';
export { type Resolved, resolveSettings, type Sources } from './resolve.js';
export {
  boolean,
  choice,
  folder,
  integer,
  list,
  lockSetting,
  type Row,
  type Setting,
  type Settings,
  string,
  type Values,
  variableName,
} from './setting.js';
export { bufferSettings, dataSettings, endpointSettings, type EndpointValues } from './settings.js';
export {
  configPath,
  loadSettings,
  loadSomeSettings,
  type SettingSources,
} from './settings-file.js';
