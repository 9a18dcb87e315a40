import { escapeText, EXIT, paint } from '@aepkit/commands';
import type { Finding } from '@aepkit/plugin';
import { defined, formatCount } from '@aepkit/utils';
import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import { checkAll } from './checks.js';

const LEVEL_COLUMNS = 9;
const TOPIC_COLUMNS = 15;
const COLORS = { ok: paint.green, warning: paint.yellow, problem: paint.red };

export function doctorCommand(context: MonitorContext) {
  return new Command('doctor')
    .description(
      'Check your agents, the monitor and this machine, and suggest a fix for each problem.',
    )
    .option('--json', 'Print one JSON object')
    .addHelpText(
      'after',
      "\nExits with 1 if there's a problem. Warnings don't count.\nExample: aep doctor",
    )
    .action(async ({ json }) => {
      const findings: (Finding & { readonly topic: string })[] = [];
      for await (const [topic, rawFinding] of checkAll(context)) {
        const finding = adaptFinding(context, rawFinding);
        findings.push({ topic, ...finding });
        if (json !== true) await context.print(findingLines(topic, finding));
      }

      const problems = findings.filter(({ level }) => level === 'problem').length;
      const warnings = findings.filter(({ level }) => level === 'warning').length;
      await context.print(
        json === true
          ? JSON.stringify({ problems, warnings, findings })
          : `\n${formatCount(problems, 'problem')}, ${formatCount(warnings, 'warning')}`,
      );
      if (problems > 0) context.exitCode = EXIT.failure;
    });
}

function adaptFinding(context: MonitorContext, { level, text, remedy }: Finding): Finding {
  return defined({ level, text: context.advise(text), remedy: remedy && context.advise(remedy) });
}

function findingLines(topic: string, { level, text, remedy }: Finding): string[] {
  const line =
    COLORS[level](level.padEnd(LEVEL_COLUMNS)) +
    `${topic} `.padEnd(TOPIC_COLUMNS) +
    escapeText(text);
  const indent = ' '.repeat(LEVEL_COLUMNS + TOPIC_COLUMNS);
  return remedy === undefined ? [line] : [line, indent + paint.bold(escapeText(remedy))];
}
