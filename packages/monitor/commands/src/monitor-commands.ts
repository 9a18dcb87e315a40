import type { LoadCommand } from '@aepkit/commands';

import type { MonitorContext } from './context.js';

/** The monitor's commands, each imported on demand. */
export const monitorCommands = {
  access: async (context) => (await import('./access/access.js')).accessCommand(context),
  open: async (context) => (await import('./access/open.js')).openCommand(context),
  hook: async () => (await import('./agents/hook.js')).hookCommand(),
  agents: async (context) => (await import('./agents/agents.js')).agentsCommand(context),
  collector: async (context) =>
    (await import('./collector/collector.js')).collectorCommand(context, await context.servers()),
  config: async (context) => (await import('./config/config.js')).configCommand(context),
  stop: async (context) => (await import('./control/stop.js')).stopCommand(context),
  end: async (context) => (await import('./control/end.js')).endCommand(context),
  inbox: async (context) => (await import('./control/inbox.js')).inboxCommand(context),
  new: async (context) => (await import('./control/new.js')).newCommand(context),
  pause: async (context) => (await import('./control/pause.js')).pauseCommand(context),
  reply: async (context) => (await import('./control/reply.js')).replyCommand(context),
  resume: async (context) => (await import('./control/resume.js')).resumeCommand(context),
  doctor: async (context) => (await import('./doctor/doctor.js')).doctorCommand(context),
  completion: async (context) => (await import('./help/completion.js')).completionCommand(context),
  help: async (context) => (await import('./help/help.js')).helpCommand(context),
  history: async (context) => (await import('./history/history.js')).historyCommand(context),
  insights: async (context) => (await import('./sessions/insights.js')).insightsCommand(context),
  mcp: async (context) => (await import('./sessions/mcp.js')).mcpCommand(context),
  search: async (context) => (await import('./sessions/search.js')).searchCommand(context),
  sessions: async (context) => (await import('./sessions/sessions.js')).sessionsCommand(context),
  show: async (context) => (await import('./sessions/show.js')).showCommand(context),
  status: async (context) => (await import('./sessions/status.js')).statusCommand(context),
  usage: async (context) => (await import('./sessions/usage.js')).usageCommand(context),
  demo: async (context) => (await import('./setup/demo.js')).demoCommand(context),
  setup: async (context) => (await import('./setup/setup.js')).setupCommand(context),
  uninstall: async (context) => (await import('./setup/uninstall.js')).uninstallCommand(context),
} satisfies Record<string, LoadCommand<MonitorContext>>;
