// Works out where a tool call would really act. In a hostile repository, `docs/example.desktop`
// could be a symlink into the autostart folder.
import { lstat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, isAbsolute, normalize, parse } from 'node:path';

import type { HookRecord } from '@aepkit/adapters/kit';
import { type Detour, HAS_DETOURS, LEAVES_PROJECT, type Preview } from '@aepkit/model/preview';
import { SHOWN_IN, shownIn } from '@aepkit/taxonomy/internal';
import { systemTimers, within } from '@aepkit/utils';

import { isInFolder, isSamePath } from '../folders/index.js';
import { findProject } from '../installation/repository/index.js';
import { LinkResolver } from './links.js';
import { findMentions, findWorkingFolder, type Mention } from './mentions.js';

/** A hung disk must not block the request. */
const TIMEOUT_MS = 5000;
/** Any more wouldn't fit on the permission card. */
const MAX_DETOURS = 20;
const MAX_PATH_CHARS = 4096;
const HOME = /^(?:~|\$HOME|\$\{HOME\})(?=[\\/]|$)/;
/** `src/../../x` looks like a path inside the project, whereas `../x` hides nothing. */
const BACKTRACKS = /[^.][\\/]\.\.(?:[\\/]|$)/;
/** `https://example.com@evil.test` hides its host. */
const URL_WITH_USERINFO = /^https?:\/\/[^/\s]*@/i;

interface ResolvedTarget extends Detour {
  readonly isDetour: boolean;
  readonly isOutside: boolean;
}

/**
 * Annotates a waiting permission prompt with where its paths really lead. If one takes a detour,
 * only a client that shows the preview may allow the call. If they can't be resolved, for example
 * because the working folder is unknown, only the terminal may. Other records pass through
 * unchanged. Never rejects.
 *
 * Only call this on the agent's machine, for records from the user's own hooks.
 *
 * @param sessionFolder where the session started. Falls back to the call's working folder
 */
export async function locateRequest(
  record: HookRecord,
  sessionFolder: string | undefined = record.preview?.folder,
): Promise<HookRecord> {
  const { preview } = record;
  const request = record.events.find(({ data }) => shownIn(data) !== undefined);
  if (preview === undefined || preview.obstacle !== undefined || !request) return record;

  const search = resolveTargets(preview, sessionFolder).catch(() => undefined);
  const targets = await within(systemTimers, TIMEOUT_MS, search);
  const detours = (targets ?? []).flatMap(({ text, path, isDetour }) =>
    isDetour ? { text, path } : [],
  );
  const data = { ...request.data };
  const events = record.events.map((event) => (event === request ? { ...event, data } : event));
  if (targets?.some(({ isOutside }) => isOutside) === true) data[LEAVES_PROJECT] = true;
  if (targets === undefined || detours.length > MAX_DETOURS) {
    data[SHOWN_IN] = 'terminal';
    return { ...record, events, preview: { ...preview, obstacle: 'not-located' } };
  }
  if (detours.length === 0) return { ...record, events };
  data[SHOWN_IN] = 'preview';
  data[HAS_DETOURS] = true;
  return { ...record, events, preview: { ...preview, detours } };
}

async function resolveTargets(
  { blocks, folder = '' }: Preview,
  sessionFolder = '',
): Promise<ResolvedTarget[]> {
  const resolver = new LinkResolver(AbortSignal.timeout(TIMEOUT_MS));
  const { root } = parse(homedir());
  const start = await resolver.resolve(root, sessionFolder);
  const home = await resolver.resolve(root, homedir());
  const { project, worktree } = await findProject(start.path);
  const isInProject = (path: string) => isInFolder(path, worktree) || isInFolder(path, project);
  // Links to the project or home folder are expected, as are top-level ones like macOS's `/tmp`.
  const isExpectedLink = (link: string) =>
    start.links.includes(link) || home.links.includes(link) || dirname(link) === root;

  const cwdBlock = findWorkingFolder(blocks);
  const reportedFolder = await resolver.resolve(start.path, folder);
  const { path: cwd } = await resolver.resolve(
    reportedFolder.path,
    expandHome(cwdBlock?.text ?? ''),
  );
  const targets = new Map<string, ResolvedTarget>();
  const mentions = blocks.filter((block) => block !== cwdBlock).flatMap(findMentions);
  const usesFolder =
    blocks.some(({ type }) => type === 'command') || mentions.some(({ text }) => !isAbsolute(text));
  if (usesFolder && !isAbsolute(sessionFolder) && !isAbsolute(folder)) {
    throw new Error('the working folder is unknown');
  }
  if (usesFolder && !isSamePath(cwd, start.path)) {
    targets.set('', { text: '', path: cwd, isDetour: true, isOutside: !isInProject(cwd) });
  }

  let currentFolder = cwd;
  async function visit(mention: Mention, variants: string[], base: string): Promise<void> {
    for (const variant of variants) {
      const { path, links } = await resolver.resolve(base, variant);
      const hasLink = !links.every(isExpectedLink);
      if (!hasLink && (base !== currentFolder || isInProject(path))) continue;
      if (!hasLink && !(await isLikelyPath(mention, path))) continue;
      const isDetour = hasLink || BACKTRACKS.test(variant);
      const isOutside = !isInProject(path);
      targets.set(`${isDetour} ${path}`, { text: mention.text, path, isDetour, isOutside });
    }
  }

  // A `cd` can fail, and a tool can ignore an argument, so links in earlier folders still count.
  const bases = new Set([reportedFolder.path, cwd]);
  for (const mention of mentions) {
    const variants = listPathVariants(mention);
    for (const base of bases) await visit(mention, variants, base);
    if (mention.kind !== 'folder') continue;
    ({ path: currentFolder } = await resolver.resolve(currentFolder, expandHome(mention.text)));
    bases.add(currentFolder);
  }
  return [
    ...targets.values(),
    ...[...new Set(mentions.map(({ text }) => text))].flatMap(findDisguisedHost),
  ];
}

function findDisguisedHost(text: string): ResolvedTarget[] {
  if (!URL_WITH_USERINFO.test(text) || !URL.canParse(text)) return [];
  return [{ text, path: new URL(text).origin, isDetour: true, isOutside: false }];
}

/** Tools differ on expanding `~` and collapsing `link/..`, so try every interpretation. */
function listPathVariants({ text, kind }: Mention): string[] {
  const expanded = expandHome(text);
  const candidates = new Set([text, expanded, normalize(expanded), expanded.trim()]);
  const variants = [...candidates].filter(({ length }) => length <= MAX_PATH_CHARS);
  if (kind !== 'word' && variants.length === 0) throw new Error('the path is too long');
  return variants;
}

function expandHome(text: string): string {
  return text.replace(HOME, () => homedir());
}

/** `/api/orders` is more likely a route or a pattern, unless `/api` exists. */
async function isLikelyPath({ kind }: Mention, path: string): Promise<boolean> {
  const top = /^\/[^/]*/.exec(path)?.[0];
  if (kind !== 'word' || top === undefined) return true;
  return (await lstat(top).catch(() => undefined)) !== undefined;
}
