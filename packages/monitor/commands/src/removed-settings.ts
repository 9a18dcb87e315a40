/**
 * The settings that earlier versions had, each with what to do instead. A settings file, variable
 * or flag that still sets one gets a warning, so that an upgrade never stops a collector.
 */
export const REMOVED_SETTINGS = {
  'guardrail-shared-folder': 'Give each agent its own Git worktree',
  'start-sessions': 'Start agents with aep new and aep resume',
};
