/**
 * Returns the shell command that sends a newcomer's first Event. It has only metadata, so every
 * reader sees it whole. The shell fills in the time, which gives a later run its own id and
 * position. A session has only one sender, so this one must differ from the startup message's.
 *
 * @param url the monitor's base URL, ending in a slash
 */
export function firstEventCommand(url: string): string {
  const event = [
    `"aep":"0.1","type":"progress.status","data":{"phase":"hello"}`,
    `"source":"aep:curl","agent":"curl","session":"from-curl"`,
    `"id":"'$(date +%s)'","epoch":'$(date +%s)',"seq":0,"time":"'$(date -u +%FT%TZ)'"`,
  ].join(',');
  return `curl -sS ${url}events -H 'AEP-Version: 0.1' -H 'Content-Type: application/json' -d '{${event}}'`;
}
