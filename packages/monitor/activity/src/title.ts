import { findFolderName, type SessionActivity } from './activity.js';

const SEPARATOR = ' · ';

type InFolder = Pick<SessionActivity, 'folder'>;

/** Returns the label for a title that an agent gave: `shop · Fix the cart`. */
export function toLabel(title: string, session: InFolder): string {
  const folder = findFolderName(session);
  return folder === undefined || folder === title ? title : folder + SEPARATOR + title;
}

/** Returns the name of a session without its folder, for views that show the folder beside it. */
export function findTitle(session: InFolder & { readonly name: string }): string {
  const prefix = (findFolderName(session) ?? '') + SEPARATOR;
  return session.name.startsWith(prefix) ? session.name.slice(prefix.length) : session.name;
}
