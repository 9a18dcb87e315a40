// The startup message. Every command in it has to work for whoever started the monitor.
import { tunnelCommand } from '@aepkit/agents/installation';

interface Greeting {
  readonly url: string;
  /** The page's address with a pairing code, which only a person at a terminal gets. */
  readonly address: string | undefined;
  /** What the caller types to run `aep` against this monitor. */
  readonly aep: string;
  readonly isForAgent: boolean;
}

/** Returns the next steps: open the page or the demo, send an Event and read it back. */
export function formatNextSteps(greeting: Greeting): string {
  const { url, address, aep } = greeting;
  const tunnel = tunnelCommand(url, process.env);
  const where = aep.includes('--no-install') ? ' in this folder' : '';
  const lines = [
    `  Page  ${address ?? `${url}/`}`,
    address === undefined && `        ${formatPairingHint(greeting)}`,
    `  Demo  ${url}/demo/`,
    tunnel !== undefined && `  SSH   To open these links on your own computer: ${tunnel}`,
    `\nFrom another terminal${where}, send an Event and read it back:\n`,
    `  ${aep} emit --type progress.status --session hello`,
    `  ${aep} tail --session hello --no-follow`,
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
