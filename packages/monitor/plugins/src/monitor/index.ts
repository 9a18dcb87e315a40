export {
  type Monitor,
  MONITOR,
  type MonitorOptions,
  type MonitorProgram,
  type MonitorSettings,
  type MonitorValues,
  startMonitor,
} from './monitor.js';
export { openBrowser } from './open-browser.js';
export { defineProgram, runMonitor, type RunMonitorOptions } from './run-monitor.js';
