// The tabs of Settings, and the rows that the palette and links can lead to.
import { withQuery } from '../lib/route.js';

/** `rows` maps each row's label to extra search keywords. */
export const SETTINGS_TABS = [
  {
    id: 'agents',
    name: 'Agents',
    rows: {
      'Reply from here': 'replies',
      'Track usage limits': 'status line quota',
      'History search': 'mcp',
    },
  },
  {
    id: 'notifications',
    name: 'Notifications',
    rows: { ntfy: '', Slack: '', Discord: '', Telegram: '', 'Quiet hours': 'do not disturb' },
  },
  {
    id: 'devices',
    name: 'Devices',
    rows: { 'Answer from anywhere': 'pair a phone tailscale tunnel' },
  },
  {
    id: 'guardrails',
    name: 'Guardrails',
    rows: {
      'Repeated failures': 'loop',
      'Spending per turn': 'cost budget limit',
      'Spending per day': 'cost budget limit',
    },
  },
  {
    id: 'privacy',
    name: 'Privacy',
    rows: {
      'Save conversations': 'capture level secrets',
      'Import history': 'transcripts past sessions',
      'Keep sessions for': 'retention storage delete',
      'Audit log': '',
    },
  },
  {
    id: 'general',
    name: 'General',
    rows: {
      'Single-key shortcuts': 'keys',
      'Keep aepkit running': 'start at login autostart',
      'Install the aep command': 'path cli',
    },
  },
] as const;

type KeysOf<T> = T extends unknown ? keyof T : never;
export type RowLabel = KeysOf<(typeof SETTINGS_TABS)[number]['rows']>;

/** Returns a link that opens Settings with a row highlighted. */
export function settingHref(row: RowLabel): string {
  return withQuery('settings', { tab: SETTINGS_TABS.find(({ rows }) => row in rows)?.id, row });
}
