// Wraps the `tailscale` CLI. Failures are thrown as TailscaleError.
import { existsSync } from 'node:fs';

import { type ProgramError, runProgram } from '@aepkit/agents/installation/programs';
import { CodedError } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

/** The macOS app includes the CLI, but doesn't put it on the PATH. */
const MAC_PROGRAM = '/Applications/Tailscale.app/Contents/MacOS/Tailscale';
const TIMEOUT_MS = 15_000;
/** Without the last flag, this would list every machine on the tailnet. */
const STATUS = ['status', '--json', '--peers=false'];
const PORTS = [443, 8443, 10_000];

/**
 * Thrown if Tailscale can't serve the monitor. The message says what to do.
 *
 * - `no-tailscale`: it isn't installed.
 * - `tailscale-failed`: it's disconnected or lacks permission, or its command failed.
 */
export class TailscaleError extends CodedError<'no-tailscale' | 'tailscale-failed'> {
  override readonly name = 'TailscaleError';
}

/** A tailnet URL and the local origin that it proxies to. */
export interface Tunnel {
  readonly url: string;
  readonly target: string;
}

/** The output of `tailscale status --json`. */
interface Status {
  readonly BackendState?: string;
  readonly Self?: { readonly DNSName?: string };
  readonly CertDomains?: readonly string[] | null;
}

/** The output of `tailscale serve status --json`. `Web` and `AllowFunnel` use `host:port` keys. */
interface ServeConfig {
  readonly TCP?: Readonly<Record<string, unknown>>;
  readonly Web?: Readonly<Record<string, { Handlers?: Record<string, { Proxy?: string }> }>>;
  readonly AllowFunnel?: Readonly<Record<string, boolean>>;
  readonly Foreground?: Readonly<Record<string, ServeConfig>>;
}

export function isInstalled(): Promise<boolean> {
  return run(['version']).then(
    () => true,
    (error: unknown) => errorCode(error) !== 'no-tailscale',
  );
}

/**
 * Returns an unused tailnet URL for this machine. We never share a port, because other pages on the
 * same origin could use a phone's browser key.
 */
export async function findFreeUrl(preferredUrl?: string): Promise<string> {
  const { BackendState, Self, CertDomains } = await runJson<Status>(STATUS);
  if (BackendState !== 'Running') {
    throw tailscaleError('Tailscale is not connected. Run: tailscale up');
  }
  const host = Self?.DNSName?.replace(/\.$/, '') ?? '';
  // Otherwise, `tailscale serve` would hang until an administrator enables HTTPS.
  if (CertDomains?.includes(host) !== true) {
    throw tailscaleError(
      'your tailnet has no HTTPS. Turn on MagicDNS and HTTPS certificates at https://login.tailscale.com/admin/dns',
    );
  }

  const config = await runJson<ServeConfig>(['serve', 'status', '--json']);
  const configs = [config, ...Object.values(config.Foreground ?? {})];
  // A funnel would open the port to the whole internet.
  const isTaken = (port: number): boolean =>
    configs.some(
      ({ TCP, AllowFunnel }) =>
        TCP?.[port] !== undefined || AllowFunnel?.[`${host}:${port}`] === true,
    );
  const urls = PORTS.filter((port) => !isTaken(port)).map(
    (port) => new URL(`https://${host}:${port}`).origin,
  );
  const url = urls.find((each) => each === preferredUrl) ?? urls[0];
  if (url !== undefined) return url;
  throw tailscaleError(
    `Tailscale is already serving other programs on ports ${PORTS.join(', ')}. Free one of them`,
  );
}

export async function isServed({ url, target }: Tunnel): Promise<boolean> {
  const { Web } = await runJson<ServeConfig>(['serve', 'status', '--json']);
  return Web?.[`${new URL(url).hostname}:${portOf(url)}`]?.Handlers?.['/']?.Proxy === target;
}

/** Opens a tunnel that persists across reboots. */
export async function serve({ url, target }: Tunnel): Promise<void> {
  await run(['serve', '--bg', `--https=${portOf(url)}`, target]);
}

/** Closes a tunnel, unless its URL has since been pointed elsewhere. */
export async function unserve(tunnel: Tunnel): Promise<void> {
  if (!(await isServed(tunnel))) return;
  await run(['serve', `--https=${portOf(tunnel.url)}`, '--set-path=/', 'off']);
}

function portOf(url: string): string {
  return new URL(url).port || '443';
}

async function runJson<T>(args: readonly string[]): Promise<T> {
  const output = await run(args);
  try {
    return (JSON.parse(output) ?? {}) as T;
  } catch {
    throw tailscaleError(`tailscale ${args.join(' ')} didn't print JSON. Update Tailscale`);
  }
}

async function run(args: readonly string[]): Promise<string> {
  const isMacApp = process.platform === 'darwin' && existsSync(MAC_PROGRAM);
  // Without a terminal, the app would open its window unless this variable is set.
  const env = { ...process.env, TAILSCALE_BE_CLI: '1' };
  try {
    const program = isMacApp ? MAC_PROGRAM : 'tailscale';
    return await runProgram(program, args, { env, timeoutMs: TIMEOUT_MS });
  } catch (error) {
    if (errorCode(error) === 'not-found') {
      throw new TailscaleError('no-tailscale', 'Tailscale is not installed');
    }
    throw tailscaleError(describeFailure(error as ProgramError));
  }
}

function describeFailure({ code, stderr }: ProgramError): string {
  if (code === 'timeout') return `tailscale didn't respond within ${TIMEOUT_MS / 1000}s`;
  if (/access denied/i.test(stderr)) {
    return 'you need permission to use Tailscale Serve. Run: sudo tailscale set --operator=$USER';
  }
  return `tailscale failed: ${stderr.trim().split('\n', 1).join('')}`;
}

function tailscaleError(message: string): TailscaleError {
  return new TailscaleError('tailscale-failed', message);
}
