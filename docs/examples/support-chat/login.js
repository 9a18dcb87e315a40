// DEMO ONLY: anyone can log in as anyone, with no password. Replace this file with your own login.
import { Router } from 'express';

if (process.env.NODE_ENV === 'production') {
  throw new Error('login.js lets anyone in. Replace it with your own login before you deploy.');
}

const USERS = [{ id: 'kim' }, { id: 'ada' }, { id: 'manager', isManager: true }];

/** Returns `{ id, isManager }`, or nothing for a visitor. Yours can be async. */
export function findUser(cookies) {
  return USERS.find(({ id }) => cookies?.split('; ').includes(`user=${id}`));
}

export function loginRoutes(onLogout) {
  return Router().post('/login/:id', ({ headers, params }, response) => {
    const previous = findUser(headers.cookie);
    if (previous) response.on('finish', () => onLogout(previous.id));
    response.cookie('user', params.id, { sameSite: 'lax' }).redirect(303, '/');
  });
}
