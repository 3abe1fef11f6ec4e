import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serviceSettings } from '../../../runtime/settings/environment.ts';
import { withLanDefaults } from '../../../runtime/settings/lan-access.ts';
import { parseStackSettings } from '../../../runtime/settings/settings.ts';

test('explicit settings win over those of LAN access', () => {
  const own = { TELLTALE_API_HOST: '127.0.0.1' };
  const env = withLanDefaults({ ...own, TELLTALE_DEV_LAN_HOST: 'Town-Hall.local', TELLTALE_API_PORT: '9000' });
  assert.equal(env['TELLTALE_API_HOST'], '127.0.0.1');
  assert.equal(env['TELLTALE_API_PUBLIC_URL'], 'http://town-hall.local:9000');
});

test('clients without a token get only earthquakes, unless a setting says otherwise', () => {
  const modeWith = (env: NodeJS.ProcessEnv) =>
    serviceSettings('broadcaster', env, { redisUrl: '', databaseUrl: '' })['TELLTALE_BROADCASTER_PUBLIC'];
  assert.equal(modeWith({}), 'earthquakes');
  assert.equal(modeWith({ TELLTALE_BROADCASTER_PUBLIC: 'true' }), 'true');
  assert.equal(modeWith({ TELLTALE_BROADCASTER_JWKS_PATH: 'jwks.json' }), undefined);
});

test('a LAN host that others cannot connect to is refused with an example', () => {
  for (const host of ['true', '1', '0.0.0.0', 'http://pi', 'pi:8082', '192.168.1', '192.168.1.300']) {
    assert.throws(() => parseStackSettings({ TELLTALE_DEV_LAN_HOST: host }), /such as 192\.168\.1\.20/, host);
  }
});
