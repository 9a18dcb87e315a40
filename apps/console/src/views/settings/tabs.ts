export const SETTINGS_TABS = [
  { id: 'agents', name: 'Agents' },
  { id: 'notifications', name: 'Notifications' },
  { id: 'devices', name: 'Devices' },
  { id: 'guardrails', name: 'Guardrails' },
  { id: 'privacy', name: 'Privacy' },
  { id: 'general', name: 'General' },
] as const;
