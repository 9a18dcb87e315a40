export { changeSettings, saveSettings, type SettingChanges } from './change-settings.js';
export { describeSettings, flagUsage, settingsList } from './reference.js';
export { lockSetting, readVariable, variableName } from './setting.js';
export { BUFFER_BYTES, bufferSettings, dataSettings, SYNCHRONOUS } from './settings.js';
export { configPath, loadSomeSettings } from './settings-file.js';
