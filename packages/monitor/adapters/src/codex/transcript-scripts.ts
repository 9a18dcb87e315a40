// Follows the scripts of code mode. A script is only the wrapper of its calls, and no call itself.
// Most of those calls have an item. This file accounts for the others.
import { objects, own, ownString, parseEmbedded } from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import { findScriptCalls } from './script-calls.js';
import { hasItems } from './transcript-items.js';
import { isRejection, type ToolUse, toToolUse } from './transcript-line.js';

/** Maximum number of running scripts that are remembered. */
const MAX_SCRIPTS = 100;

const HEADING = /^Script (?:running with cell ID (\S+)|\w+)\nWall time.*\nOutput:\n/;
const ERROR = 'Script error:\n';

/** A call that only its script tells of. */
export interface UnrecordedCall extends ToolUse {
  /** Names it among the steps of a turn. Hooks have another id, which the transcript lacks. */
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
  /** If so, that call explains an error of the script. */
  hasDeclinedItem: boolean;
}

/** The running scripts of one thread. */
export class Scripts {
  /** Whether the file has items for commands. Those of 0.144 to 0.146 have none. */
  hasCommandItems = false;
  /** By the id of the call that waits for the output, or by `cell {id}` while none does. */
  readonly #running = new BoundedMap<Script>(MAX_SCRIPTS);

  /** Whether a running script asks a command for more of its output. */
  get isPolling(): boolean {
    return [...this.#running.values()].some(({ source }) => source.includes('write_stdin'));
  }

  /** Returns whether a call starts a script, or waits for one that has outlasted its call. */
  take(id: string, { name, input }: ToolUse, time: number): boolean {
    if (name === 'exec' && typeof input === 'string') {
      const calls = findScriptCalls(input)
        // Hooks count the input for a running command as part of that command.
        .filter((call) => call.name !== 'write_stdin')
        .map((call) => toToolUse(call.name, call.input ?? null));
      const script = { id, source: input, startedAt: time, calls, callCount: calls.length };
      this.#running.set(id, { ...script, hasDeclinedItem: false });
      return true;
    }
    const cell = name === 'wait' ? ownString(input, 'cell_id') : undefined;
    if (cell !== undefined) this.#move(`cell ${cell}`, id);
    return cell !== undefined;
  }

  /** Strikes the call of an item from its script. Returns false if no running script has it. */
  noteItem(call: ToolUse, status: string): boolean {
    const scripts = [...this.#running.values()];
    const command = ownString(call.input, 'command');
    const isSameTool = ({ name }: ToolUse): boolean => name === call.name;
    const isSame = (other: ToolUse): boolean =>
      isSameTool(other) && ownString(other.input, 'command') === command;
    // A command can outlast its script, so its item need not belong to one that runs.
    const mayBeSame = (other: ToolUse): boolean =>
      isSameTool(other) && (call.name !== 'Bash' || !isKnown(other));
    for (const matches of [isSame, mayBeSame]) {
      const script = scripts.findLast(({ calls }) => calls.some(matches));
      if (script === undefined) continue;
      script.calls.splice(script.calls.findIndex(matches), 1);
      script.hasDeclinedItem ||= status === 'declined';
      return true;
    }
    return false;
  }

  /** Takes an output. If it ends a script, returns the calls that no item has reported. */
  end(id: string, output: JsonValue): readonly UnrecordedCall[] {
    const script = this.#running.get(id);
    if (script === undefined) return [];
    const { cell, printed, error } = parseOutput(output);
    if (cell !== undefined) {
      this.#move(id, `cell ${cell}`);
      return [];
    }
    this.#running.delete(id);
    if (error?.startsWith('SyntaxError') === true) return [];

    const culprit = script.hasDeclinedItem ? undefined : findCulprit(script, error);
    // An error ends the script, so the calls after its culprit have not run.
    const reached = script.calls.slice(0, culprit && script.calls.indexOf(culprit) + 1);
    return reached.flatMap((call, index): UnrecordedCall[] => {
      const place = { key: `${script.id}.${index}`, startedAt: script.startedAt };
      if (call === culprit && error !== undefined) {
        const status = isRejection(error) ? 'declined' : 'error';
        return [{ ...call, ...place, status, output: error }];
      }
      if (this.#wouldHaveItem(call)) return [];
      const shown = isKnown(call) ? call : { name: 'exec', input: script.source };
      return [{ ...shown, ...place, ...readResult(script.callCount === 1 ? printed : undefined) }];
    });
  }

  #wouldHaveItem({ name }: ToolUse): boolean {
    return name === 'apply_patch' || (this.hasCommandItems && hasItems(name));
  }

  #move(from: string, to: string): void {
    const script = this.#running.get(from);
    this.#running.delete(from);
    if (script !== undefined) this.#running.set(to, script);
  }
}

/** Returns false for a command or a patch that its script computes. */
function isKnown({ input }: ToolUse): boolean {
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
  const at = heading[0].startsWith('Script failed') ? text.lastIndexOf(ERROR) : -1;
  return at < 0 ? { printed: text } : { error: text.slice(at + ERROR.length) };
}

/**
 * Returns the call that has thrown the error of a script. The error names at most the tool. Of
 * calls that run one after another, it is the first without an item. Of parallel ones, it may be
 * any.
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

/** A script decides what it prints. Only a whole result of a command has the exit code. */
function readResult(printed: string | undefined): Pick<UnrecordedCall, 'status' | 'output'> {
  const result = printed?.startsWith('{"') === true ? parseEmbedded(printed) : undefined;
  const code = own(result, 'exit_code');
  if (typeof code !== 'number') return { status: 'unknown', output: printed ?? null };
  const output = ownString(result, 'output') ?? '';
  return code === 0
    ? { status: 'success', output }
    : { status: 'error', output: `Exit code: ${code}\n${output}` };
}
