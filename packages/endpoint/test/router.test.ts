import { Access } from '@aepkit/access';
import { parseEvent } from '@aepkit/envelope';
import { HubError } from '@aepkit/hub';
import { RouteError } from '@aepkit/plugin';
import { SILENT_LOGGER } from '@aepkit/server/internal/wiring';
import { FROM_LOOPBACK } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { addHealthRoutes, type HealthSources } from '../src/health.js';
import { Router, VERSION } from '../src/router.js';

class OwnError extends Error {}

function routes(onError: (error: unknown) => void = () => undefined) {
  const router = new Router(new Access({ host: '127.0.0.1' }), SILENT_LOGGER, onError);
  router.mapErrors((error) =>
    error instanceof OwnError ? new RouteError(418, 'teapot', error.message) : undefined,
  );
  addHealthRoutes(router, { hub: {}, store: {}, watermarks: {} } as HealthSources);
  const request = async (path: string, init: RequestInit = {}) => {
    const response = await router.app.request(
      `http://localhost${path}`,
      {
        ...init,
        headers: { host: 'localhost', ...(init.headers as Record<string, string> | undefined) },
      },
      FROM_LOOPBACK,
    );
    const text = await response.text();
    return {
      status: response.status,
      body: text === '' ? undefined : (JSON.parse(text) as Record<string, unknown>),
      headers: response.headers,
    };
  };
  return { app: router.app, route: router.route, request };
}

describe('the routes of an endpoint', () => {
  it('an endpoint answers the health check and unknown paths, but not to other sites', async () => {
    const { request } = routes();
    expect(await request('/healthz')).toMatchObject({
      status: 200,
      body: { status: 'ok', version: VERSION, uptime_ms: expect.any(Number) as number },
    });
    expect(await request('/nowhere')).toMatchObject({ status: 404, body: { error: 'not-found' } });
    const headers = { origin: 'http://evil.example' };
    expect((await request('/healthz', { headers })).status).toBe(403);
  });

  it('an endpoint answers 405 with the allowed methods, after it has checked the origin', async () => {
    const { request, route } = routes();
    route('/thing', ['GET'], 'observe', () => new Response('{}'));
    const refused = await request('/thing', { method: 'PUT' });
    expect([refused.status, refused.headers.get('allow')]).toEqual([405, 'GET']);
    expect(
      (await request('/thing', { method: 'PUT', headers: { 'x-forwarded-for': '192.0.2.1' } }))
        .status,
    ).toBe(403);
  });

  it('an endpoint checks the scope of each method of a path', async () => {
    const { request, route } = routes();
    route('/thing', ['GET'], 'open', () => new Response('{"read":true}'));
    route('/thing', ['POST'], 'control', () => new Response('{}'));
    expect(await request('/thing')).toMatchObject({ status: 200, body: { read: true } });
    expect((await request('/thing', { method: 'POST' })).status).toBe(403);
    expect((await request('/thing', { method: 'PUT' })).headers.get('allow')).toBe('GET, POST');
  });

  it.each([
    ['an invalid Event', () => parseEvent('{}'), 400, 'missing-attribute'],
    [
      'a busy hub',
      () => {
        throw new HubError('overloaded', 'busy');
      },
      503,
      'overloaded',
    ],
    [
      'a RouteError',
      () => {
        throw new RouteError(409, 'taken', 'it is', { members: { by: 'whom' } });
      },
      409,
      'taken',
    ],
    [
      'an error of the program',
      () => {
        throw new OwnError('short and stout');
      },
      418,
      'teapot',
    ],
  ])('an endpoint explains %s', async (_, fail, status, error) => {
    const errors: unknown[] = [];
    const { request, route } = routes((each) => errors.push(each));
    route('/fails', ['GET', 'HEAD'], 'open', () => {
      fail();
      return new Response();
    });
    expect(await request('/fails')).toMatchObject({ status, body: { error } });
    expect(await request('/fails', { method: 'HEAD' })).toMatchObject({ status, body: undefined });
    expect(errors).toEqual([]);
  });

  it('an endpoint hides an unknown error from the client, and reports it', async () => {
    const errors: unknown[] = [];
    const { request, route, app } = routes((each) => errors.push(each));
    const secret = new Error('SELECT * FROM secrets');
    route('/fails', ['GET'], 'open', () => Promise.reject(secret));
    app.get('/bare', () => {
      throw secret;
    });
    for (const path of ['/fails', '/bare']) {
      const { status, body } = await request(path);
      expect([status, body?.error]).toEqual([500, 'internal-error']);
      expect(JSON.stringify(body)).not.toContain('SELECT');
    }
    expect(errors).toEqual([secret, secret]);
  });
});
