export type { NamedSession } from './local-server.js';
export { selectEvents } from './selection.js';
export {
  describeCause,
  describeResponse,
  describeUnreachable,
  describeSendError,
} from './connection-errors.js';
export {
  addSubcommands,
  clientCommand,
  checkPeriod,
  CliError,
  DATA_FLAG,
  EXIT,
  filterCommand,
  type FlagsOf,
  futureTime,
  jsonObjectFlag,
  nonNegative,
  pastTime,
  positive,
  SINCE_FLAG,
  TOKEN_FLAG,
  UNTIL_FLAG,
  URL_FLAG,
  UsageError,
} from './command.js';
export { Context, type Host } from './context.js';
export {
  type Address,
  type Endpoint,
  type EndpointFlags,
  findEndpoint,
  NoServerError,
  resolveEndpoint,
} from './endpoint.js';
export { toCliError } from './errors.js';
export type { LocalServer, ScopeSource } from './local-server.js';
export { type LoadCommand, type Program, runProgram } from './program.js';
export { loadRelayCommand, protocolCommands } from './protocol-commands.js';
export { clip, clipOrPad, escapeText, oneLine, paint, stringWidth } from './terminal.js';
export { formatTime } from './time.js';
