import assert from 'node:assert/strict';
import { writeFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ConfigError } from '../../../../platform/config/load-config.ts';
import { loadBroadcasterConfig } from '../../../../services/broadcaster/config.ts';
import { loadIngestConfig } from '../../../../services/ingest/config.ts';

const REDIS_URL = 'redis://127.0.0.1:1';

function problems(environment: Record<string, string>): readonly string[] {
  try {
    loadIngestConfig(environment);
  } catch (error) {
    assert.ok(error instanceof ConfigError);
    return error.problems;
  }
  assert.fail('the configuration was accepted');
}

test('defaults are filled in and text becomes numbers', () => {
  const config = loadIngestConfig({ REDIS_URL, TELLTALE_INGEST_PORT: '9000' });
  assert.equal(config.public.port, 9000);
  assert.equal(config.shardCount, 16);
});

test('all problems are reported at once', () => {
  const found = problems({ REDIS_URL: 'http://x', TELLTALE_INGEST_PORT: '70000', TELLTALE_SHARDS: 'many' });
  assert.deepEqual(found.map((line) => line.split(':')[0]).sort(), [
    'REDIS_URL',
    'TELLTALE_INGEST_PORT',
    'TELLTALE_SHARDS',
  ]);
});

test('a misspelt setting is an error that names the right one; settings of other services are not ours to judge', () => {
  assert.match(problems({ REDIS_URL, TELLTALE_INGEST_PROT: '1' })[0] ?? '', /did you mean TELLTALE_INGEST_PORT/);
  assert.match(problems({ REDIS_URL, TELLTALE_INGST_PORT: '1' })[0] ?? '', /no such setting/);
  loadIngestConfig({ REDIS_URL, TELLTALE_WORKER_ADMIN_PORT: '1' });
});

test('a secret can come from a file, and not from two places', () => {
  const folder = mkdtempSync(join(tmpdir(), 'telltale-config-'));
  try {
    const file = join(folder, 'redis-url');
    writeFileSync(file, `${REDIS_URL}\n`);
    assert.equal(loadIngestConfig({ REDIS_URL_FILE: file }).redisUrl, REDIS_URL);
    assert.match(problems({ REDIS_URL, REDIS_URL_FILE: file })[0] ?? '', /keep one/);
    assert.match(
      problems({ REDIS_URL_FILE: join(folder, 'missing') })[0] ?? '',
      /missing cannot be read: there is no such file/,
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('a value is read without what editors, shells and Docker leave around it', () => {
  const url = 'redis://127.0.0.1:1';
  for (const given of [`${url}\r`, ` ${url}`, `\ufeff${url}`, `"${url}"`, `'${url}' `]) {
    assert.equal(loadIngestConfig({ REDIS_URL: given }).redisUrl, url);
  }
  const settings = { REDIS_URL, TELLTALE_INGEST_PORT: '28080\r', TELLTALE_INGEST_LIMIT_CLASSES: 'mobile=10\r' };
  assert.equal(loadIngestConfig(settings).public.port, 28_080);
  assert.deepEqual([...loadIngestConfig(settings).ratesPerS.byClass], [['mobile', 10]]);
  assert.equal(loadIngestConfig({ REDIS_URL, '\ufeffTELLTALE_INGEST_PORT': '1' }).public.port, 1);
  const tokens = { REDIS_URL, TELLTALE_BROADCASTER_JWKS_PATH: 'jwks.json\r' };
  const audience = loadBroadcasterConfig({ ...tokens, TELLTALE_BROADCASTER_TOKEN_AUDIENCE: 'telltale-alerts\r' });
  assert.equal(audience.TELLTALE_BROADCASTER_TOKEN_AUDIENCE, 'telltale-alerts');
  assert.equal(audience.TELLTALE_BROADCASTER_JWKS_PATH, 'jwks.json');
});

test('what is wrong is told with its value, unless that may be a secret', () => {
  for (const [settings, why] of [
    [{ TELLTALE_INGEST_PORT: '70000' }, 'TELLTALE_INGEST_PORT: must be at most 65535, and it is "70000"'],
    [{ TELLTALE_INGEST_PORT: '80,1' }, 'TELLTALE_INGEST_PORT: must be a whole number, and it is "80,1"'],
    [{ TELLTALE_INGEST_VERIFIER: 'nod' }, 'TELLTALE_INGEST_VERIFIER: must be node or noble, and it is "nod"'],
    [
      { TELLTALE_INGEST_TRUSTED_PROXIES: '010.0.0.1' },
      'TELLTALE_INGEST_TRUSTED_PROXIES: "010.0.0.1" is not an IP address or network, such as 10.0.0.1 or 10.0.0.0/8 (without leading zeros)',
    ],
    [
      { REDIS_URL: 'http://:secret@host' },
      'REDIS_URL: must be a redis:// or rediss:// URL, or several of a cluster separated by commas',
    ],
    [{ REDIS_URL: '' }, 'REDIS_URL: it is not set'],
    [{ REDIS_URL: `${REDIS_URL}\nolder` }, 'REDIS_URL: it has several lines, but must be a single line'],
  ] as const) {
    assert.deepEqual(problems({ REDIS_URL, ...settings }), [why]);
  }
});
