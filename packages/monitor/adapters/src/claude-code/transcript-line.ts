// Reads single lines of a Claude Code transcript.
import { type Denial, firstString, messageText, objects, own } from '@aepkit/adapter-kit';
import type { JsonObject } from '@aepkit/envelope';

import { findDenial, toRuleDenial } from './denials.js';

/** Returns whether a line has the name that the person or the agent gave to the session. */
export function isTitle({ type }: JsonObject): boolean {
  return type === 'custom-title' || type === 'ai-title';
}

/** Returns who has denied a call before it ran, and why, from the line with its `result`. */
export function findLineDenial(line: JsonObject, result = ''): Denial | undefined {
  if (line.toolDenialKind === 'permission-rule') return toRuleDenial(result);
  if (line.toolDenialKind !== 'user-rejected') return undefined;
  // The lines of a subagent have only the decision.
  const isRefused =
    line.toolDenialBeforeRun === true || own(line.permissionDecision, 'source') === 'user_reject';
  if (!isRefused) return undefined;
  return { reason: firstString(line, 'userFeedback') ?? findDenial(result)?.reason };
}

/** Returns why one of the user's hooks has blocked a prompt, if a line says that. */
export function findPromptRefusal({ promptSubmitEnding }: JsonObject): string | undefined {
  const ending = own(promptSubmitEnding, 'ending');
  if (own(ending, 'kind') !== 'blocked_by_hook') return undefined;
  const reason = firstString(ending, 'reason');
  return `A hook blocked the prompt${reason === undefined ? '' : `: ${reason}`}`;
}

/** Returns the subagent that wrote a line. Older versions do not name it. */
export function findSubagentId(line: JsonObject): string | undefined {
  return line.isSidechain === true ? (firstString(line, 'agentId') ?? 'subagent') : undefined;
}

/** Returns what a prompt follows. Two prompts that follow the same thing show a rewind. */
export function findParent({ parentUuid, promptId, turnPosition }: JsonObject): unknown {
  // After a rewind of the first turn, only the position starts again.
  if (own(turnPosition, 'turnIndex') === 1 && own(turnPosition, 'promptIndex') === 1) {
    return 'start';
  }
  // Older versions can lose the parent without any rewind.
  return promptId === undefined ? (parentUuid ?? undefined) : parentUuid;
}

/** A prompt or a command of a person. */
export interface UserInput {
  /**
   * - `prompt`: a hook reports it.
   * - `queued`: a prompt that has waited for the end of a turn. No hook reports its own turn.
   * - `command`: a slash command or a shell command, which may need no model.
   * - `shell`: a shell command that the model answers. No hook reports that turn.
   * - `plan`: a plan that was approved in the previous session. No hook reports that turn.
   */
  readonly kind: 'prompt' | 'queued' | 'command' | 'shell' | 'plan';
  readonly prompt: string;
}

/**
 * Meaning of a line of the user. `output` comes from a command that the agent ran without a model.
 * `input` is the output of a shell command that goes to the model. `instruction` is a text that the
 * agent adds for the model.
 */
type UserLine = UserInput | 'interrupted' | 'output' | 'input' | 'instruction' | 'nothing';

/** Start of the lines around a command that needs no model. */
const LOCAL_TEXT = /^\s*(?:<(?:local-command-|bash-|user-memory-)|Caveat: The messages below)/;

/** Flags of user lines that the agent has written itself. */
const GENERATED_FLAGS = ['isCompactSummary', 'isVisibleInTranscriptOnly', 'repeatsCompactSummary'];

/** Returns the meaning of a user line that has no tool results. */
export function parseUserLine(line: JsonObject): UserLine {
  const content = own(line.message, 'content');
  const text = messageText(content);
  if (line.isMeta === true) return LOCAL_TEXT.test(text ?? '') ? 'nothing' : 'instruction';
  if (GENERATED_FLAGS.some((flag) => line[flag] === true)) return 'nothing';
  return parseInput(line, content, text);
}

function parseInput(line: JsonObject, content: unknown, text: string | undefined): UserLine {
  const kind = line.promptSource === 'queued' ? 'queued' : 'prompt';
  // A prompt can have no text, for example if it is only an image.
  if (text === undefined) {
    return content === '' || objects(content).length > 0 ? { kind, prompt: '' } : 'nothing';
  }
  if (typeof line.planContent === 'string') return { kind: 'plan', prompt: toPlanPrompt(line) };
  if (text.startsWith('[Request interrupted by user')) return 'interrupted';
  if (text.startsWith('<bash-stdout>') && line.turnOrigin !== undefined) return 'input';
  const command = parseCommand(text);
  if (command !== undefined) return { kind: 'command', prompt: command };
  return LOCAL_TEXT.test(text) ? 'output' : { kind, prompt: text };
}

/** The text of the line also tells the model where the previous transcript is. */
function toPlanPrompt(line: JsonObject): string {
  const parts = [firstString(line, 'planContent'), firstString(line, 'planFeedback')];
  const texts = parts.flatMap((part) => part?.trim() ?? []);
  return ['Implement the following plan:', ...texts].join('\n\n');
}

/** Returns a slash command or a shell command as the person has typed it. */
function parseCommand(text: string): string | undefined {
  const script = /^<bash-input>([^]*)<\/bash-input>/.exec(text)?.[1];
  if (script !== undefined) return `! ${script.trim()}`;

  const name = /<command-name>([^<]*)<\/command-name>/.exec(text)?.[1];
  if (name === undefined || !text.trimStart().startsWith('<command-')) return undefined;
  const args = /<command-args>([^]*)<\/command-args>/.exec(text)?.[1] ?? '';
  return `${name} ${args}`.trim();
}

/** Returns the prompt of a line that adds the words of a person to a running turn. */
export function findAddedPrompt({ attachment, isSidechain }: JsonObject): string | undefined {
  if (isSidechain === true || own(attachment, 'type') !== 'queued_command') return undefined;
  // Notices of background tasks and messages of other agents come the same way.
  const isTyped = (own(own(attachment, 'origin'), 'kind') ?? 'human') === 'human';
  const isPrompt = (own(attachment, 'commandMode') ?? 'prompt') === 'prompt';
  return isTyped && isPrompt ? messageText(own(attachment, 'prompt')) : undefined;
}

/**
 * Returns why Claude Code has rejected the input of a call, such as an edit of lines that are not
 * in the file. No hook reports such a call. Undefined for other errors.
 */
export function findInputError(error = ''): string | undefined {
  return /^<tool_use_error>([^]*)<\/tool_use_error>$/.exec(error)?.[1];
}
