// Tracks code mode scripts. A script isn't a call itself, only a wrapper for calls. Most of those
// get an item in the transcript, and this file accounts for the rest.
//
// Models after `gpt-5.5` use code mode. Only literal arguments are known, and a call in a loop or a
// branch counts once. In 0.144 to 0.146, a computed command shows as a call of `exec`, and a
// failed command shows only in an import without hooks, if the script printed its whole result.
import type { JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import { objects, own, ownString, parseEmbedded } from '../kit/index.js';
import { findScriptCalls } from './script-calls.js';
import { hasItems } from './transcript-items.js';
import { isRejection, type ToolUse, toToolUse } from './transcript-line.js';

const MAX_SCRIPTS = 100;

const HEADING = /^Script (?:running with cell ID (\S+)|\w+)\nWall time.*\nOutput:\n/;
const ERROR_PREFIX = 'Script error:\n';

/** A call that only appears in its script's source. */
export interface UnrecordedCall extends ToolUse {
  /** Identifies it among the turn's steps. The id that hooks use isn't in the transcript. */
  readonly key: string;
  readonly startedAt: number;
  readonly status: 'success' | 'error' | 'unknown' | 'declined';
  readonly output: string | null;
}

interface Script {
  readonly id: string;
  readonly source: string;
  readonly startedAt: number;
  /** The calls in its source that no item has matched. */
  readonly calls: ToolUse[];
  readonly callCount: number;
  /** A declined item already explains the script's error. */
  hasDeclinedItem: boolean;
}

export class Scripts {
  /** Whether the file has items for commands. Versions 0.144 to 0.146 didn't write any. */
  hasCommandItems = false;
  /** Keyed by the id of the call awaiting the output, or by `cell {id}` if there isn't one. */
  readonly #running = new BoundedMap<Script>(MAX_SCRIPTS);

  /** Whether a running script polls a command for more output. */
  get isPolling(): boolean {
    return [...this.#running.values()].some(({ source }) => source.includes('write_stdin'));
  }

  /** Handles a call that starts a script or waits for one. Returns false for any other call. */
  handleCall(id: string, { name, input }: ToolUse, time: number): boolean {
    if (name === 'exec' && typeof input === 'string') {
      const calls = findScriptCalls(input)
        // Hooks treat input to a running command as part of that command.
        .filter((call) => call.name !== 'write_stdin')
        .map((call) => toToolUse(call.name, call.input ?? null));
      const script = { id, source: input, startedAt: time, calls, callCount: calls.length };
      this.#running.set(id, { ...script, hasDeclinedItem: false });
      return true;
    }
    const cell = name === 'wait' ? ownString(input, 'cell_id') : undefined;
    if (cell !== undefined) this.#rekey(`cell ${cell}`, id);
    return cell !== undefined;
  }

  /** Crosses an item's call off its script. Returns false if no running script contains it. */
  matchItem(call: ToolUse, status: string): boolean {
    const scripts = [...this.#running.values()];
    const command = ownString(call.input, 'command');
    const isSameTool = ({ name }: ToolUse): boolean => name === call.name;
    const isSame = (other: ToolUse): boolean =>
      isSameTool(other) && ownString(other.input, 'command') === command;
    // A command can outlive its script, so its item may not belong to a running one.
    const mayBeSame = (other: ToolUse): boolean =>
      isSameTool(other) && (call.name !== 'Bash' || !hasLiteralCommand(other));
    for (const matches of [isSame, mayBeSame]) {
      const script = scripts.findLast(({ calls }) => calls.some(matches));
      if (script === undefined) continue;
      script.calls.splice(script.calls.findIndex(matches), 1);
      script.hasDeclinedItem ||= status === 'declined';
      return true;
    }
    return false;
  }

  /** If this output ends a script, returns the calls that no item has reported. */
  end(id: string, output: JsonValue): readonly UnrecordedCall[] {
    const script = this.#running.get(id);
    if (script === undefined) return [];
    const { cell, printed, error } = parseOutput(output);
    if (cell !== undefined) {
      this.#rekey(id, `cell ${cell}`);
      return [];
    }
    this.#running.delete(id);
    if (error?.startsWith('SyntaxError') === true) return [];

    const culprit = script.hasDeclinedItem ? undefined : findCulprit(script, error);
    // An error aborts the script, so the calls after the culprit never ran.
    const executedCalls = script.calls.slice(0, culprit && script.calls.indexOf(culprit) + 1);
    return executedCalls.flatMap((call, index): UnrecordedCall[] => {
      const identity = { key: `${script.id}.${index}`, startedAt: script.startedAt };
      if (call === culprit && error !== undefined) {
        const status = isRejection(error) ? 'declined' : 'error';
        return [{ ...call, ...identity, status, output: error }];
      }
      if (this.#wouldHaveItem(call)) return [];
      const reportedCall = hasLiteralCommand(call) ? call : { name: 'exec', input: script.source };
      return [
        {
          ...reportedCall,
          ...identity,
          ...readResult(script.callCount === 1 ? printed : undefined),
        },
      ];
    });
  }

  #wouldHaveItem({ name }: ToolUse): boolean {
    return name === 'apply_patch' || (this.hasCommandItems && hasItems(name));
  }

  #rekey(from: string, to: string): void {
    const script = this.#running.get(from);
    this.#running.delete(from);
    if (script !== undefined) this.#running.set(to, script);
  }
}

/** Returns false if the script computes the command or patch at runtime. */
function hasLiteralCommand({ input }: ToolUse): boolean {
  const command = own(input, 'command');
  return command !== '' && command !== null;
}

function parseOutput(output: JsonValue): Partial<Record<'cell' | 'printed' | 'error', string>> {
  const parts =
    typeof output === 'string' ? [output] : objects(output).map((part) => ownString(part, 'text'));
  const heading = HEADING.exec(parts[0] ?? '');
  if (heading === null) return {};
  const [{ length }, cell] = heading;
  if (cell !== undefined) return { cell };

  const text = parts.join('').slice(length);
  const errorIndex = heading[0].startsWith('Script failed') ? text.lastIndexOf(ERROR_PREFIX) : -1;
  return errorIndex < 0
    ? { printed: text }
    : { error: text.slice(errorIndex + ERROR_PREFIX.length) };
}

/**
 * Guesses which call threw a script's error, which identifies the tool at best. For sequential
 * calls it's the first without an item, but for parallel calls we can't tell.
 */
function findCulprit({ calls, source }: Script, error = ''): ToolUse | undefined {
  const isPatch = /^(?:apply_patch|patch rejected)/.test(error);
  const isCommand = /^(?:exec_command|shell_command) failed/.test(error);
  if (!isPatch && !isCommand && !isRejection(error)) return undefined;
  const suspects = calls.filter(
    ({ name }) => (!isPatch || name === 'apply_patch') && (!isCommand || name === 'Bash'),
  );
  return suspects.length > 1 && source.includes('Promise.') ? undefined : suspects[0];
}

/** The exit code is only known if the script printed the command's entire result. */
function readResult(printed: string | undefined): Pick<UnrecordedCall, 'status' | 'output'> {
  const result = printed?.startsWith('{"') === true ? parseEmbedded(printed) : undefined;
  const code = own(result, 'exit_code');
  if (typeof code !== 'number') return { status: 'unknown', output: printed ?? null };
  const output = ownString(result, 'output') ?? '';
  return code === 0
    ? { status: 'success', output }
    : { status: 'error', output: `Exit code: ${code}\n${output}` };
}
