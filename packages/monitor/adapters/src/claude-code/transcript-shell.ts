// Converts the commands that a person runs with `!` in Claude Code. No hook reports them.
import type { JsonObject } from '@aepkit/envelope';

import {
  messageText,
  own,
  type StepParts,
  type TranscriptStep,
  unescapeXml,
} from '../kit/index.js';
import type { Prompt } from './transcript-prompts.js';

const MAX_COMMANDS = 1000;
const OUTPUT_TAGS = ['stdout', 'stderr'].map(
  (name) => new RegExp(`<bash-${name}>([^]*?)(?:</bash-${name}>|$)`),
);

interface Command {
  readonly prompt: Prompt;
  readonly output: string;
  readonly endedAt: number;
}

/** Holds commands until the next response, which shows whether a fork has only copied them. */
export class ShellCommands {
  readonly #step: (hook: string, parts: StepParts) => TranscriptStep;
  #commands: Command[] = [];

  constructor(step: (hook: string, parts: StepParts) => TranscriptStep) {
    this.#step = step;
  }

  get first(): Prompt | undefined {
    return this.#commands[0]?.prompt;
  }

  /** Adds the command in `prompt`, if this line is its output. */
  add(prompt: Prompt, line: JsonObject, endedAt: number): void {
    const text = messageText(own(line.message, 'content')) ?? '';
    if (!prompt.prompt.startsWith('! ') || !text.startsWith('<bash-std')) return;
    const parts = OUTPUT_TAGS.map((tag) => unescapeXml(tag.exec(text)?.[1] ?? ''));
    const command = { prompt, output: parts.filter(Boolean).join('\n'), endedAt };
    this.#commands = [...this.#commands, command].slice(-MAX_COMMANDS);
  }

  clear(): void {
    this.#commands = [];
  }

  /** Returns the call of a command that the model answers, for the turn that it starts. */
  takeCall({ uuid, run }: Prompt): readonly TranscriptStep[] {
    const command = this.#commands.at(-1);
    if (command?.prompt.uuid !== uuid) return [];
    this.#commands.pop();
    return this.#toCall(command, run);
  }

  /** Returns a whole turn for each command. Its line may repeat another turn's id. */
  takeTurns(): readonly TranscriptStep[] {
    return this.#commands.splice(0).flatMap((command) => {
      const { uuid, time, prompt, cwd } = command.prompt;
      const members = { prompt_id: uuid };
      const start = { id: `prompt ${uuid}`, time, members: { ...members, prompt, cwd } };
      return [
        this.#step('UserPromptSubmit', start),
        ...this.#toCall(command, uuid),
        this.#step('Stop', { id: `end ${uuid}`, time: command.endedAt, members }),
      ];
    });
  }

  #toCall({ prompt, output, endedAt }: Command, run: string): TranscriptStep[] {
    const { uuid, time } = prompt;
    const tool = { name: 'Bash', call: uuid, input: { command: prompt.prompt.slice('! '.length) } };
    const members = { prompt_id: run, tool_name: tool.name };
    // The transcript has no exit code, and a missing status would count as success.
    const data = { result: output, status: 'unknown' };
    const start = { type: 'tool.requested', tool } as const;
    const end = { type: 'tool.completed', tool, data } as const;
    return [
      this.#step('ShellCall', { id: `call ${uuid}`, time, members, event: start }),
      this.#step('ShellCall', { id: `result ${uuid}`, time: endedAt, members, event: end }),
    ];
  }
}
