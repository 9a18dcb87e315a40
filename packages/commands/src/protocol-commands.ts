import type { Context } from './context.js';
import type { LoadCommand } from './program.js';
import type { Server } from './server/server-command.js';

/** The commands that work with any AEP endpoint. Each is imported only when it is needed. */
export const protocolCommands = {
  emit: async (context) => (await import('./events/emit.js')).emitCommand(context),
  tail: async (context) => (await import('./events/tail.js')).tailCommand(context),
  consumers: async (context) => (await import('./events/consumers.js')).consumersCommand(context),
  erase: async (context) => (await import('./events/erase.js')).eraseCommand(context),
  roster: async (context) => (await import('./control/roster.js')).rosterCommand(context),
  validate: async (context) => (await import('./events/validate.js')).validateCommand(context),
  conformance: async (context) => (await import('./conformance.js')).conformanceCommand(context),
  identity: async (context) => (await import('./identity.js')).identityCommand(context),
  weida: async (context) => (await import('./weida/weida.js')).weidaCommand(context),
} satisfies Record<string, LoadCommand>;

/** Loads `aep relay` for a relay definition, such as `RELAY` from `@aepkit/relay`. */
export async function loadRelayCommand(context: Context, relay: Server): ReturnType<LoadCommand> {
  return (await import('./server/relay.js')).relayCommand(context, relay);
}
