import { dirname, join } from 'node:path';

import { settingsFile, stateFolder, type UserEnvironment } from '@aepkit/config/folders';

/** A program and its arguments. */
export type CommandLine = readonly [string, ...string[]];

/** The collector that a service runs. */
export interface ServiceProgram {
  readonly node: string;
  /** File that runs `aep`. */
  readonly main: string;
  readonly env: Readonly<Record<string, string>>;
}

/** The part of an operating system that starts programs at login. */
export interface ServiceManager {
  /** Name for people. */
  readonly title: string;
  /** File that describes the service. */
  readonly file: string;
  readonly encoding: 'utf8' | 'utf16le';
  /** File of the log, or the command that shows it. */
  readonly log: string;
  /** Returns the text of the file. */
  describe(program: ServiceProgram): string;
  /** Returns a path as it is written in the file. */
  quote(path: string): string;
  /** Succeeds if this user has the manager. */
  readonly probe: CommandLine;
  /** Starts the service, now and at each login. */
  readonly enable: readonly CommandLine[];
  /** Stops the service, and takes {@link enable} back. */
  readonly disable: readonly CommandLine[];
  /** Prints the state of the service. */
  readonly query: CommandLine;
  /** Matches the state of a service that runs. */
  readonly running: RegExp;
}

/** Wait between a crash and the next start, in seconds. */
const RESTART_S = 5;
const DESCRIPTION = 'aepkit: stores what your AI coding agents do';

/** Returns the manager of a platform. */
export function serviceManager(user: UserEnvironment): ServiceManager {
  if (user.platform === 'darwin') return launchd(user);
  return user.platform === 'win32' ? taskScheduler(user) : systemd(user);
}

function systemd(user: UserEnvironment): ServiceManager {
  const systemctl = (...args: string[]): CommandLine => ['systemctl', '--user', ...args];
  // In a unit, `%` starts a placeholder, and in a command `$` starts a variable. Each is escaped by
  // writing it twice.
  const escapePercent = (text: string): string => text.replaceAll('%', '%%');
  const literal = (text: string): string => JSON.stringify(escapePercent(text));
  // In a replacement, `$$$$` stands for two dollar signs.
  const quote = (path: string): string => literal(path).replaceAll('$', '$$$$');
  return {
    title: 'systemd',
    file: join(dirname(dirname(settingsFile(user))), 'systemd', 'user', 'aepkit.service'),
    encoding: 'utf8',
    log: 'journalctl --user-unit aepkit',
    quote,
    // `/usr/bin/env` starts Node, since systemd rejects some characters in the path of a program.
    // Exit code 2 means wrong settings, so a restart would not help.
    describe: ({ node, main, env }) => `[Unit]
Description=${DESCRIPTION}
ConditionPathExists=${escapePercent(main)}

[Service]
ExecStart=/usr/bin/env ${quote(node)} ${quote(main)} collector
${Object.entries(env)
  .map(([name, value]) => `Environment=${literal(`${name}=${value}`)}`)
  .join('\n')}
SyslogIdentifier=aepkit
Restart=on-failure
RestartSec=${RESTART_S}
RestartPreventExitStatus=2

[Install]
WantedBy=default.target
`,
    probe: systemctl('show', '--property=Version'),
    enable: [systemctl('daemon-reload'), systemctl('enable', '--now', 'aepkit')],
    disable: [systemctl('disable', '--now', 'aepkit'), systemctl('reset-failed', 'aepkit')],
    query: systemctl('is-active', 'aepkit'),
    running: /^active/,
  };
}

function launchd({ home }: UserEnvironment): ServiceManager {
  const label = 'aepkit.collector';
  const domain = `gui/${process.getuid?.() ?? 0}`;
  const file = join(home, 'Library', 'LaunchAgents', `${label}.plist`);
  const log = join(home, 'Library', 'Logs', 'aepkit.log');
  const quote = (text: string): string => `<string>${escapeXml(text)}</string>`;
  return {
    title: 'launchd',
    file,
    encoding: 'utf8',
    log,
    quote,
    // Agents wait for the collector, so its `ProcessType` is `Interactive`. launchd would otherwise
    // slow it down as background work.
    describe: ({ node, main, env }) => `<?xml version="1.0" encoding="UTF-8"?>
<plist version="1.0">
<dict>
  <key>Label</key>${quote(label)}
  <key>ProgramArguments</key><array>${[node, main, 'collector'].map(quote).join('')}</array>
  <key>EnvironmentVariables</key><dict>${Object.entries(env)
    .map(([name, value]) => `<key>${name}</key>${quote(value)}`)
    .join('')}</dict>
  <key>WorkingDirectory</key>${quote(home)}
  <key>RunAtLoad</key><true/>
  <key>KeepAlive</key><dict><key>SuccessfulExit</key><false/></dict>
  <key>ThrottleInterval</key><integer>${RESTART_S}</integer>
  <key>ProcessType</key><string>Interactive</string>
  <key>StandardErrorPath</key>${quote(log)}
</dict>
</plist>
`,
    probe: ['launchctl', 'print-disabled', domain],
    enable: [
      ['launchctl', 'enable', `${domain}/${label}`],
      ['launchctl', 'bootstrap', domain, file],
    ],
    disable: [['launchctl', 'bootout', `${domain}/${label}`]],
    query: ['launchctl', 'print', `${domain}/${label}`],
    running: /state = running/,
  };
}

function taskScheduler(user: UserEnvironment): ServiceManager {
  const { USERDOMAIN = '.', USERNAME = '' } = user.env;
  const account = `<UserId>${escapeXml(`${USERDOMAIN}\\${USERNAME}`)}</UserId>`;
  // All users share one list of tasks.
  const name = `aepkit ${USERNAME}`;
  const file = join(stateFolder(user), 'task.xml');
  const log = join(stateFolder(user), 'service.log');
  // PowerShell also ends a string at typographic quotes. Each is escaped by writing it twice.
  const literal = (text: string): string => `'${text.replace(/['‘’‚‛]/g, '$&$&')}'`;
  // The scheduler does not start a task again because of its exit code, so a loop does. It ends
  // after a normal stop (0) or wrong settings (2).
  const script = ({ node, main, env }: ServiceProgram): string =>
    [
      ...Object.entries(env)
        .filter(([variable]) => variable !== 'PATH')
        .map(([variable, value]) => `$env:${variable} = ${literal(value)}`),
      `while (Test-Path -LiteralPath ${literal(main)}) { & ${literal(node)} ${literal(main)} collector 2>&1 | ForEach-Object ToString | Out-File -Append -LiteralPath ${literal(log)}`,
      'if ($LASTEXITCODE -in 0, 2) { break }',
      `Start-Sleep ${RESTART_S} }`,
    ].join('; ');
  return {
    title: 'Task Scheduler',
    file,
    encoding: 'utf16le',
    log,
    quote: (path) => escapeXml(literal(path)),
    // PT0S means no time limit. Priority 5 is normal: by default, tasks run below that.
    describe: (program) => `\ufeff<?xml version="1.0" encoding="UTF-16"?>
<Task version="1.2" xmlns="http://schemas.microsoft.com/windows/2004/02/mit/task">
  <RegistrationInfo><Description>${DESCRIPTION}</Description></RegistrationInfo>
  <Triggers><LogonTrigger>${account}</LogonTrigger></Triggers>
  <Principals><Principal id="user">${account}<LogonType>InteractiveToken</LogonType></Principal></Principals>

  <Settings>
    <DisallowStartIfOnBatteries>false</DisallowStartIfOnBatteries>
    <StopIfGoingOnBatteries>false</StopIfGoingOnBatteries>
    <ExecutionTimeLimit>PT0S</ExecutionTimeLimit>
    <Priority>5</Priority>
  </Settings>

  <Actions Context="user">
    <Exec>
      <Command>powershell.exe</Command>
      <Arguments>-NoProfile -WindowStyle Hidden -Command "${escapeXml(script(program))}"</Arguments>
      <WorkingDirectory>${escapeXml(user.home)}</WorkingDirectory>
    </Exec>
  </Actions>
</Task>
`,
    probe: ['schtasks', '/?'],
    enable: [
      ['schtasks', '/Create', '/F', '/TN', name, '/XML', file],
      ['schtasks', '/Run', '/TN', name],
    ],
    disable: [
      ['schtasks', '/End', '/TN', name],
      ['schtasks', '/Delete', '/F', '/TN', name],
    ],
    // schtasks would print the state in the language of the user, and `running` would not match it.
    query: [
      'powershell',
      '-NoProfile',
      '-Command',
      `(Get-ScheduledTask -TaskName ${literal(name)}).State`,
    ],
    running: /^Running/,
  };
}

function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
