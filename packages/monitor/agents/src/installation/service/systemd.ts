import { dirname, join } from 'node:path';

import { settingsFile, type UserEnvironment } from '@aepkit/config/internal/folders';

import {
  type CommandLine,
  DESCRIPTION,
  RESTART_S,
  type ServiceManager,
  type ServiceProgram,
} from './manager.js';

/** The service manager for Linux. */
export function systemd(user: UserEnvironment): ServiceManager {
  const systemctl = (...args: string[]): CommandLine => ['systemctl', '--user', ...args];
  const configFolder = dirname(dirname(settingsFile(user)));
  return {
    title: 'systemd',
    file: join(configFolder, 'systemd', 'user', 'aepkit.service'),
    encoding: 'utf8',
    log: 'journalctl --user-unit aepkit',
    quote,
    describe,
    probe: systemctl('show', '--property=Version'),
    enable: [systemctl('daemon-reload'), systemctl('enable', '--now', 'aepkit')],
    disable: [systemctl('disable', '--now', 'aepkit'), systemctl('reset-failed', 'aepkit')],
    register: [systemctl('daemon-reload'), systemctl('enable', 'aepkit')],
    unregister: [systemctl('disable', 'aepkit')],
    query: systemctl('is-active', 'aepkit'),
    running: /^active/,
  };
}

function describe({ node, main, env }: ServiceProgram): string {
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  const environment = variables.map((variable) => `Environment=${literal(variable)}`);
  // Node is started through `/usr/bin/env`, since systemd rejects some characters in an
  // executable's path. Exit code 2 means invalid settings, so restarting wouldn't help.
  return `[Unit]
Description=${DESCRIPTION}
ConditionPathExists=${escapePercent(main)}

[Service]
ExecStart=/usr/bin/env ${quote(node)} ${quote(main)} monitor
${environment.join('\n')}
SyslogIdentifier=aepkit
Restart=on-failure
# Agents that the monitor has started outlive it.
KillMode=process
RestartSec=${RESTART_S}
RestartPreventExitStatus=2

[Install]
WantedBy=default.target
`;
}

/** In a unit file, `%` starts a specifier unless it's doubled. */
function escapePercent(text: string): string {
  return text.replaceAll('%', '%%');
}

function literal(text: string): string {
  return JSON.stringify(escapePercent(text));
}

/** In a command, `$` starts a variable unless it's doubled. */
function quote(path: string): string {
  return literal(path).replaceAll('$', () => '$$');
}
