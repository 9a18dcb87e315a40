import { loadRelayCommand, type Program, protocolCommands } from '@aepkit/commands';

import type { MonitorContext } from './context.js';

/** All commands, by their heading in `aep help all`. Each is imported on demand. */
export const COMMANDS = {
  Protocol: {
    relay: async (context) => await loadRelayCommand(context, (await context.servers()).relay),
    collector: async (context) =>
      (await import('./servers/collector.js')).collectorCommand(context, await context.servers()),
    monitor: async (context) =>
      (await import('./servers/monitor.js')).monitorCommand(context, await context.servers()),
    ...protocolCommands,
  },
  'Coding agents': {
    status: async (context) => (await import('./sessions/status.js')).statusCommand(context),
    inbox: async (context) => (await import('./control/inbox.js')).inboxCommand(context),
    sessions: async (context) => (await import('./sessions/sessions.js')).sessionsCommand(context),
    search: async (context) => (await import('./sessions/search.js')).searchCommand(context),
    show: async (context) => (await import('./sessions/show.js')).showCommand(context),
    usage: async (context) => (await import('./sessions/usage.js')).usageCommand(context),
    insights: async (context) => (await import('./sessions/insights.js')).insightsCommand(context),
    open: async (context) => (await import('./access/open.js')).openCommand(context),
    new: async (context) => (await import('./control/new.js')).newCommand(context),
    reply: async (context) => (await import('./control/reply.js')).replyCommand(context),
    stop: async (context) => (await import('./control/stop.js')).stopCommand(context),
    pause: async (context) => (await import('./control/pause.js')).pauseCommand(context),
    resume: async (context) => (await import('./control/resume.js')).resumeCommand(context),
    end: async (context) => (await import('./control/end.js')).endCommand(context),
  },
  Setup: {
    setup: async (context) => (await import('./setup/setup.js')).setupCommand(context),
    demo: async (context) => (await import('./setup/demo.js')).demoCommand(context),
    doctor: async (context) => (await import('./doctor/doctor.js')).doctorCommand(context),
    uninstall: async (context) => (await import('./setup/uninstall.js')).uninstallCommand(context),
    help: async (context) => (await import('./help/help.js')).helpCommand(context),
  },
  Manage: {
    agents: async (context) => (await import('./agents/agents.js')).agentsCommand(context),
    history: async (context) => (await import('./history/history.js')).historyCommand(context),
    access: async (context) => (await import('./access/access.js')).accessCommand(context),
    config: async (context) => (await import('./config/config.js')).configCommand(context),
  },
  'Run by agents and shells': {
    hook: async () => (await import('./agents/hook.js')).hookCommand(),
    mcp: async (context) => (await import('./sessions/mcp.js')).mcpCommand(context),
    completion: async (context) =>
      (await import('./help/completion.js')).completionCommand(context),
  },
} satisfies Program<MonitorContext>['commands'];
