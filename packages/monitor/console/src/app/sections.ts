// The main navigation, shared by the sidebar, the palette and the keyboard shortcuts.
import * as icons from '../ui/icons.js';

export const SECTIONS = [
  { path: '/', name: 'Now', icon: icons.inbox, key: '1' },
  { path: '/sessions', name: 'Sessions', icon: icons.history, key: '2' },
  { path: '/insights', name: 'Insights', icon: icons.chart, key: '3' },
  { path: '/inspect', name: 'Events', icon: icons.braces, key: '4' },
  { path: '/settings', name: 'Settings', icon: icons.settings, key: ',' },
] as const;

export type Section = (typeof SECTIONS)[number];
