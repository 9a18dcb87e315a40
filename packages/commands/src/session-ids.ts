import type { Context } from './context.js';
import type { EndpointFlags } from './endpoint.js';

/** Expands each number or short id in `--session` to the full id. */
export async function expandSessionIds<
  Flags extends EndpointFlags & { readonly session?: string[] },
>({ local }: Context, flags: Flags): Promise<Flags> {
  if (flags.session === undefined || local === undefined) return flags;
  const session = await Promise.all(flags.session.map((id) => local.expandId(id, flags)));
  return { ...flags, session };
}
