// The startup message. Every command in it has to work for whoever started the collector.
import { tunnelCommand } from '@aepkit/agents/installation';
import { firstEventCommand } from '@aepkit/model/api/client';

interface Greeting {
  readonly url: string;
  /** The page's address with a pairing code, which only a person at a terminal gets. */
  readonly address: string | undefined;
  /** What the caller types to run `aep` against this collector. */
  readonly aep: string;
  readonly isForAgent: boolean;
  /** Whether programs on this machine can send and read Events without a token. */
  readonly isOpen: boolean;
}

/** Returns the next steps: open the page or the demo, send an Event and read it back. */
export function formatNextSteps(greeting: Greeting): string {
  const { url, address } = greeting;
  const tunnel = tunnelCommand(url, process.env);
  const [send, read] = exampleCommands(greeting);
  const lines = [
    `  Page  ${address ?? `${url}/`}`,
    address === undefined && `        ${formatPairingHint(greeting)}`,
    `  Demo  ${url}/demo/`,
    tunnel !== undefined && `  SSH   To open these links on your own computer: ${tunnel}`,
    '\nSend an Event, then read it back:\n',
    `  ${send}`,
    `  ${read}`,
  ];
  return `\n${lines.filter(Boolean).join('\n')}\n\n`;
}

/** Returns how to pair a browser. It contains no secret, so it's safe to log. */
export function formatPairingHint({
  aep,
  isForAgent,
}: Pick<Greeting, 'aep' | 'isForAgent'>): string {
  return `To pair a browser, ${isForAgent ? 'ask your user to run' : 'run'}: ${aep} access pair`;
}

/** Falls back to `aep` where plain curl would need a token, a certificate or a POSIX shell. */
function exampleCommands({ url, aep, isOpen }: Greeting): string[] {
  if (!isOpen || !url.startsWith('http://127.') || process.platform === 'win32') {
    return [
      `${aep} emit --type progress.status --session example`,
      `${aep} tail --session example --no-follow --no-resume`,
    ];
  }
  const commands = [
    firstEventCommand(`${url}/`),
    `curl -sSG '${url}/stream?from=all&live=0' --data-urlencode 'filter={"session":"hello"}'`,
  ];
  // curl uses a proxy even for loopback.
  const hasProxy = ['http_proxy', 'all_proxy', 'ALL_PROXY'].some((name) => process.env[name]);
  return hasProxy ? commands.map((command) => `${command} --noproxy '*'`) : commands;
}
