import { join } from 'node:path';

import { stateFolder, type UserEnvironment } from '@aepkit/config/internal/folders';

import {
  DESCRIPTION,
  escapeXml,
  RESTART_S,
  type ServiceManager,
  type ServiceProgram,
} from './manager.js';

/** The service manager for Windows. */
export function taskScheduler(user: UserEnvironment): ServiceManager {
  const { USERDOMAIN = '.', USERNAME = '' } = user.env;
  const account = `<UserId>${escapeXml(`${USERDOMAIN}\\${USERNAME}`)}</UserId>`;
  // All users share one list of tasks.
  const name = `aepkit ${USERNAME}`;
  const file = join(stateFolder(user), 'task.xml');
  const log = join(stateFolder(user), 'service.log');
  return {
    title: 'Task Scheduler',
    file,
    encoding: 'utf16le',
    log,
    quote: (path) => escapeXml(literal(path)),
    // PT0S means no time limit. Priority 5 is normal: by default, tasks run below that.
    // `conhost --headless` shows no window. Windows Terminal would ignore `-WindowStyle Hidden`.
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
      <Command>conhost.exe</Command>
      <Arguments>--headless powershell.exe -NoProfile -Command "${escapeXml(createScript(program, log))}"</Arguments>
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
    register: [['schtasks', '/Create', '/F', '/TN', name, '/XML', file]],
    unregister: [['schtasks', '/Delete', '/F', '/TN', name]],
    // schtasks prints a localized state, which `running` wouldn't match.
    query: [
      'powershell',
      '-NoProfile',
      '-Command',
      `(Get-ScheduledTask -TaskName ${literal(name)}).State`,
    ],
    running: /^Running/,
  };
}

/**
 * Returns the PowerShell script that runs the monitor. Task Scheduler doesn't restart on exit
 * codes, so the script loops until a normal stop (0) or invalid settings (2).
 */
function createScript({ node, main, env }: ServiceProgram, log: string): string {
  const variables = Object.entries(env)
    .filter(([name]) => name !== 'PATH')
    .map(([name, value]) => `$env:${name} = ${literal(value)}`);
  const run = `& ${literal(node)} ${literal(main)} monitor 2>&1`;
  const appendToLog = `ForEach-Object ToString | Out-File -Append -LiteralPath ${literal(log)}`;
  const steps = [
    `${run} | ${appendToLog}`,
    'if ($LASTEXITCODE -in 0, 2) { break }',
    `Start-Sleep ${RESTART_S}`,
  ];
  const loop = `while (Test-Path -LiteralPath ${literal(main)}) { ${steps.join('; ')} }`;
  return [...variables, loop].join('; ');
}

/** PowerShell treats typographic quotes as delimiters too, so double those as well. */
function literal(text: string): string {
  return `'${text.replace(/['‘’‚‛]/g, '$&$&')}'`;
}
