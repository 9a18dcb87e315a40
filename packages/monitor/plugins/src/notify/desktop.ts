import { escapeMarkup } from './channel.js';
import type { Message } from './message.js';

/** Windows only shows toasts from registered apps, so this borrows PowerShell's id. */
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
 * Returns the command that shows a desktop notification. Scripts read the text from the
 * environment, so an agent can't inject code into them.
 */
export function desktopCommand(
  platform: NodeJS.Platform,
  { summaryTitle, summary }: Message,
): readonly string[] {
  if (platform === 'win32') {
    return ['powershell.exe', '-NoProfile', '-NonInteractive', '-Command', WINDOWS_TOAST];
  }
  if (platform === 'darwin') return ['osascript', '-l', 'JavaScript', '-e', MAC_NOTIFICATION];
  // Other users can see a process's arguments, so only pass the summary. It needs escaping because
  // notify-send interprets backslashes and desktops interpret markup.
  const body = escapeMarkup(summary.replaceAll('\\', '\\\\'));
  return ['notify-send', '--app-name=aepkit', '--', summaryTitle, body];
}
