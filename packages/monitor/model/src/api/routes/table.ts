import { defineRoute, routeTable } from '../contract.js';
import { ANY_OBJECT, prefiltered } from '../schema.js';
import { AUDIT_ROUTES } from './audit.js';
import { BROWSER_KEY_ROUTES } from './browser-keys.js';
import { COMMAND_ROUTES } from './commands.js';
import { CONVERSATION_ROUTES } from './conversation.js';
import { EDIT_ROUTES } from './edits.js';
import { HANDOFF_ROUTES } from './handoff.js';
import { IGNORED_ROUTES } from './ignored.js';
import { INSIGHT_ROUTES } from './insights.js';
import { LAUNCH_ROUTES } from './launch.js';
import { LIMIT_ROUTES } from './limits.js';
import { MARK_ROUTES } from './marks.js';
import { NOTICE_ROUTES } from './notices.js';
import { NOTIFICATION_ROUTES } from './notifications.js';
import { OTLP_ROUTES } from './otlp.js';
import { PHONE_ROUTES } from './phone.js';
import { PREVIEW_ROUTES } from './previews.js';
import { PROJECT_ROUTES } from './projects.js';
import { REPLY_ROUTES } from './replies.js';
import { REQUEST_ROUTES } from './requests.js';
import { ROW_ROUTES } from './rows.js';
import { SEARCH_ROUTES } from './search.js';
import { SENDER_ROUTES } from './senders.js';
import { SESSION_ROUTES } from './sessions.js';
import { SETTING_ROUTES } from './settings.js';
import { SETUP_ROUTES } from './setup.js';
import { STORAGE_ROUTES } from './storage.js';
import { TERMINAL_ROUTES } from './terminal.js';
import { TRANSCRIPT_ROUTES } from './transcripts.js';
import { TREND_ROUTES } from './trends.js';
import { UPLINK_ROUTES } from './uplink.js';

const DESCRIPTION_ROUTES = routeTable(
  defineRoute('GET /api/openapi.json', {
    summary: 'these routes as an OpenAPI document',
    scope: 'open',
    response: prefiltered(ANY_OBJECT),
  }),
);

/** Spelled out by part, so that the emitted declarations don't repeat every schema. */
export type Routes = typeof SESSION_ROUTES &
  typeof ROW_ROUTES &
  typeof CONVERSATION_ROUTES &
  typeof EDIT_ROUTES &
  typeof HANDOFF_ROUTES &
  typeof REQUEST_ROUTES &
  typeof PREVIEW_ROUTES &
  typeof REPLY_ROUTES &
  typeof SEARCH_ROUTES &
  typeof PROJECT_ROUTES &
  typeof TREND_ROUTES &
  typeof INSIGHT_ROUTES &
  typeof LIMIT_ROUTES &
  typeof TERMINAL_ROUTES &
  typeof LAUNCH_ROUTES &
  typeof COMMAND_ROUTES &
  typeof MARK_ROUTES &
  typeof SENDER_ROUTES &
  typeof STORAGE_ROUTES &
  typeof IGNORED_ROUTES &
  typeof UPLINK_ROUTES &
  typeof OTLP_ROUTES &
  typeof BROWSER_KEY_ROUTES &
  typeof AUDIT_ROUTES &
  typeof NOTICE_ROUTES &
  typeof SETTING_ROUTES &
  typeof SETUP_ROUTES &
  typeof TRANSCRIPT_ROUTES &
  typeof PHONE_ROUTES &
  typeof NOTIFICATION_ROUTES &
  typeof DESCRIPTION_ROUTES;

/** The contracts for all `/api` routes, keyed by method and path. */
export const ROUTES: Routes = {
  ...SESSION_ROUTES,
  ...ROW_ROUTES,
  ...CONVERSATION_ROUTES,
  ...EDIT_ROUTES,
  ...HANDOFF_ROUTES,
  ...REQUEST_ROUTES,
  ...PREVIEW_ROUTES,
  ...REPLY_ROUTES,
  ...SEARCH_ROUTES,
  ...PROJECT_ROUTES,
  ...TREND_ROUTES,
  ...INSIGHT_ROUTES,
  ...LIMIT_ROUTES,
  ...TERMINAL_ROUTES,
  ...LAUNCH_ROUTES,
  ...COMMAND_ROUTES,
  ...MARK_ROUTES,
  ...SENDER_ROUTES,
  ...STORAGE_ROUTES,
  ...IGNORED_ROUTES,
  ...UPLINK_ROUTES,
  ...OTLP_ROUTES,
  ...BROWSER_KEY_ROUTES,
  ...AUDIT_ROUTES,
  ...NOTICE_ROUTES,
  ...SETTING_ROUTES,
  ...SETUP_ROUTES,
  ...TRANSCRIPT_ROUTES,
  ...PHONE_ROUTES,
  ...NOTIFICATION_ROUTES,
  ...DESCRIPTION_ROUTES,
};
