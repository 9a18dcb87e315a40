import type { Message } from './message.js';

/** Windows shows toasts only for programs that it knows, so this one has the id of PowerShell. */
const WINDOWS_TOAST = [
  "$ErrorActionPreference = 'Stop'",
  '$toasts = [Windows.UI.Notifications.ToastNotificationManager, Windows.UI.Notifications, ContentType = WindowsRuntime]',
  '$content = $toasts::GetTemplateContent([Windows.UI.Notifications.ToastTemplateType]::ToastText02)',
  "$content.GetElementsByTagName('text').Item(0).InnerText = $env:NOTIFY_TITLE",
  "$content.GetElementsByTagName('text').Item(1).InnerText = $env:NOTIFY_TEXT",
  String.raw`$notifier = $toasts::CreateToastNotifier('{1AC14E77-02E7-4E5D-B744-2EB1AE5198B7}\WindowsPowerShell\v1.0\powershell.exe')`,
  '$notifier.Show([Windows.UI.Notifications.ToastNotification]::new($content))',
].join('; ');

const MAC_NOTIFICATION = [
  'const environment = $.NSProcessInfo.processInfo.environment',
  'const app = Application.currentApplication()',
  'app.includeStandardAdditions = true',
  "app.displayNotification(environment.objectForKey('NOTIFY_TEXT').js, { withTitle: environment.objectForKey('NOTIFY_TITLE').js })",
].join('; ');

/**
 * Returns the program that shows a message on the desktop. Words of agents never become a part of a
 * script: scripts read them from the environment.
 */
export function desktopCommand(
  platform: NodeJS.Platform,
  { summaryTitle, summary }: Message,
): readonly string[] {
  if (platform === 'win32') {
    return ['powershell.exe', '-NoProfile', '-NonInteractive', '-Command', WINDOWS_TOAST];
  }
  if (platform === 'darwin') return ['osascript', '-l', 'JavaScript', '-e', MAC_NOTIFICATION];
  // Other users can see the arguments of a program, so the text of the agent is left out.
  // notify-send reads backslashes as escapes, and desktops read markup.
  const body = summary
    .replaceAll('\\', '\\\\')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;');
  return ['notify-send', '--app-name=aepkit', '--', summaryTitle, body];
}
