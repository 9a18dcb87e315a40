// `@aepkit/agents/hook-client/protocol`: the contract between the hook command and the monitor.
export { captureOptions, type CaptureSettings, parseCeilings } from './protocol/capture-options.js';
export {
  type CommandSettings,
  pickStartVariables,
  STARTED_BY_AEPKIT,
  readCommandSettings,
  writeCommandSettings,
} from './protocol/command-settings.js';
export {
  ARMED_FILE,
  TICKET_HEADER,
  TICKET_TYPE,
  type PauseResponse,
  LISTEN_MS,
  LISTEN_TYPE,
  RELEASED,
} from './protocol/pause-point.js';
export { EXPECTS_JSON_HEADER, STOPPING } from './protocol/response.js';
export {
  folderHookKeyFile,
  hookKeyFile,
  type HookProof,
  createHookProof,
  type HookProofOptions,
  isSameProof,
  PROOF_HEADER,
} from './protocol/proof.js';
export { targetName } from './protocol/target-name.js';
