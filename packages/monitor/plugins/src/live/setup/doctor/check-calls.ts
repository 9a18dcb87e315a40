import { hookFolder } from '@aepkit/agents/folders';
import { findSpools, readSettingsProblem, readSpoolStats } from '@aepkit/agents/hook-client';
import { lostCalls } from '@aepkit/agents/lost-calls';
import { dataFolder } from '@aepkit/config/internal/folders';
import { formatDuration } from '@aepkit/model/activity';
import { type Finding, ok, warning } from '@aepkit/plugin/doctor';
import { formatCount } from '@aepkit/utils';

/** Reports hook calls that are still spooled, were lost, or had a problem with their settings. */
export async function* checkCalls(dataPath = dataFolder()): AsyncGenerator<Finding> {
  const lost = lostCalls(hookFolder(dataPath));
  const fillGaps =
    "To fill the gaps from your agents' transcripts, run: aep history import --from all";
  if (lost === undefined) yield ok('no hook calls were lost in the last week');
  else {
    const calls = formatCount(lost.count, 'hook call');
    const age = formatDuration(Date.now() - lost.time);
    yield warning(`lost ${calls}, most recently ${age} ago: ${lost.reason}`, fillGaps);
  }
  const settings = readSettingsProblem(hookFolder(dataPath));
  if (settings !== undefined) {
    yield warning(
      `a hook had a problem with its settings ${formatDuration(settings.ageMs)} ago: ${settings.problem}`,
      "Check the AEP_ variables in your agent's environment, and the monitor's settings. This warning ends a day after the last such call.",
    );
  }
  for (const { target, path } of await findSpools(dataPath)) {
    const { lines, dropped } = await readSpoolStats(path);
    const remedy =
      target === 'monitor'
        ? "They'll be delivered once the monitor is running."
        : `Start the monitor for ${target}, and run: aep monitor flush --url URL. If that monitor no longer exists, delete ${path}.`;
    if (lines > 0) yield warning(`${path} has ${formatCount(lines, 'queued call')}`, remedy);
    if (dropped > 0) {
      const calls = formatCount(dropped, 'hook call');
      yield warning(`lost ${calls}: ${path} or its disk was full`, fillGaps);
    }
  }
}
