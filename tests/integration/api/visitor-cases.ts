import assert from 'node:assert/strict';
import type { RouteCases } from './route-cases.ts';

const UNKNOWN_ID = 'ffffffff-ffff-4fff-8fff-ffffffffffff';

/** What they are about is in request-log.test.ts and visitors.test.ts. */
export const VISITOR_CASES: Readonly<Record<string, RouteCases>> = {
  'GET /v1/security': {
    needs: 'admin',
    isGlobal: true,
    right: {
      path: '/v1/security',
      check: ({ hours }: { hours: readonly object[] }) => assert.equal(hours.length, 24),
    },
  },
  'GET /v1/requests': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/requests?only=refused' },
    bad: { path: '/v1/requests?address=nowhere', pointer: '/address' },
  },
  'GET /v1/requests/export': {
    needs: 'admin',
    isGlobal: true,
    right: {
      path: '/v1/requests/export',
      check: (text: string) => assert.match(text, /^at,address,country,/),
    },
    bad: { path: '/v1/requests/export?country=Mexico', pointer: '/country' },
  },
  'GET /v1/security-events': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/security-events?kind=replay' },
    bad: { path: '/v1/security-events?limit=0', pointer: '/limit' },
  },
  'GET /v1/security/sessions': {
    needs: 'admin',
    isGlobal: true,
    right: {
      path: '/v1/security/sessions',
      check: ({ items }: { items: readonly { handle: string }[] }) =>
        assert.ok(items.some(({ handle }) => handle === 'viewer')),
    },
  },
  'DELETE /v1/accounts/{handle}/sessions': {
    needs: 'admin',
    elsewhere: {
      theirs: { path: '/v1/accounts/southerner/sessions' },
      missing: { path: '/v1/accounts/nobody/sessions' },
    },
    right: {
      path: '/v1/accounts/northerner/sessions',
      check: (ended) => assert.deepEqual(ended, { ended: 0 }),
    },
    bad: { path: `/v1/accounts/${'x'.repeat(65)}/sessions`, pointer: '/handle' },
  },
  'GET /v1/blocks': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/blocks', check: (blocks) => assert.deepEqual(blocks, { items: [] }) },
  },
  'POST /v1/blocks': {
    needs: 'admin',
    isGlobal: true,
    right: {
      path: '/v1/blocks',
      body: { whom: '192.0.2.7', for_s: 60 },
      status: 201,
      check: ({ address }: { address: string }) => assert.equal(address, '192.0.2.7'),
    },
    bad: { path: '/v1/blocks', body: { whom: 'nowhere' }, pointer: '/whom' },
  },
  'DELETE /v1/blocks/{id}': {
    needs: 'admin',
    isGlobal: true,
    right: {
      path: `/v1/blocks/${UNKNOWN_ID}`,
      status: 404,
      check: ({ code }: { code: string }) => assert.equal(code, 'not-found'),
    },
    bad: { path: '/v1/blocks/all', pointer: '/id' },
  },
};
