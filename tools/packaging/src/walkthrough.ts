// Reads a README as its reader would: files to save, and commands to type. See ../README.md.

const BLOCK = /^```(js|text|console)\n([^]*?)^```$/gm;
const FILE_NAME = /^\/\/ ([\w-]+\.mjs)\n/;
/** A command continues after a backslash, and inside single quotes. */
const COMMAND = /^((?:'[^']*'|\\\n|[^'\n])*)\n([^]*)$/;

/** A command, and the output that the README shows for it. */
interface Step {
  readonly command: string;
  readonly output: string;
}

/** The programs of a README by file name, and its commands in order. */
export interface Walkthrough {
  readonly files: ReadonlyMap<string, string>;
  readonly steps: readonly Step[];
}

/** Returns the walkthrough of a README, or undefined if it shows no output. */
export function readWalkthrough(readme: string): Walkthrough | undefined {
  const files = new Map<string, string>();
  const steps: { command: string; output: string }[] = [];
  let file = 'example.mjs';

  for (const [, language, block = ''] of readme.matchAll(BLOCK)) {
    if (language === 'console') {
      steps.push(...readCommands(block));
    } else if (language === 'js') {
      const name = FILE_NAME.exec(block)?.[1];
      if (name !== undefined && files.has(name)) throw new Error(`two programs are called ${name}`);
      file = name ?? file;
      files.set(file, (files.get(file) ?? '') + block);
    } else {
      const command = `node ${file}`;
      const last = steps.at(-1);
      if (last?.command === command) last.output += block;
      else steps.push({ command, output: block });
    }
  }
  return steps.length > 0 ? { files, steps } : undefined;
}

/** Returns the walkthrough of the part before a README's first section. */
export function readOpening(readme: string): Walkthrough | undefined {
  return readWalkthrough(readme.split(/^## /m)[0] ?? '');
}

function readCommands(block: string): Step[] {
  const [, ...steps] = block.split(/^\$ /m);
  return steps.map((step) => {
    const [, command, output = ''] = COMMAND.exec(step) ?? [];
    if (command === undefined) throw new Error(`a quote isn't closed in: ${step}`);
    return { command, output };
  });
}
