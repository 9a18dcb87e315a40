// What your app already has: a login, and a way to serve its page.
import { buildSync } from 'esbuild';
import express from 'express';

export const app = express();

// Another site mustn't frame the page, or it could trick a user into clicking Allow.
app.use((request, response, next) => {
  response.set('content-security-policy', "frame-ancestors 'self'");
  next();
});

// In this demo, anyone can be Kim or Ada. Your own login checks a session here.
export const findUser = (cookies) => /(?:^|; )user=(kim|ada)(?:;|$)/.exec(cookies ?? '')?.[1];

app.post('/login/:user', (request, response) => {
  response.cookie('user', request.params.user, { sameSite: 'lax' }).redirect('/');
});

const page = buildSync({ entryPoints: ['page.js'], bundle: true, format: 'esm', write: false });
app.get('/page.js', (request, response) => response.type('js').send(page.outputFiles[0].text));
app.use(express.static('public'));
