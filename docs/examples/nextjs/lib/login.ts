// Don't ship this: everyone is Kim, unless their cookie says otherwise.
async function findUser(request: Request) {
  return /(?:^|; )user=(\w*)/.exec(request.headers.get('cookie') ?? '')?.[1] ?? 'kim';
}

export async function findChat(request: Request) {
  const user = await findUser(request);
  const id = new URL(request.url).searchParams.get('chat') ?? '';
  if (!user || !/^[\w-]{1,64}$/.test(id)) return undefined;
  // The name starts with the user, so nobody can name someone else's chat.
  return { user, name: `${encodeURIComponent(user)}/${id}` };
}
