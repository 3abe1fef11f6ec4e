import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createLogger } from '../../../../platform/log/logger.ts';
import { createServer } from '../../../../services/api/http/create-server.ts';

test('a route without an access declaration is refused', async () => {
  await using server = createServer(createLogger('api', 'silent'));
  server.get('/undeclared', () => 'private');
  server.get('/declared', { config: { access: 'public' } }, () => 'public');
  const replies = await Promise.all(
    ['/undeclared', '/declared', '/unknown'].map(async (url) => await server.inject(url)),
  );
  assert.deepEqual(
    replies.map(({ statusCode }) => statusCode),
    [403, 200, 404],
  );
});
