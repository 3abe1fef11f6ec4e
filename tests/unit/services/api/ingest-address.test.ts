import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ingestAddressForDevices } from '../../../../services/api/fleet/ingest-address.ts';

const addressFor = (host: string, publicUrl?: string, configured?: string) =>
  ingestAddressForDevices(host, {
    TELLTALE_API_INGEST_URL: 'http://ingest:9090',
    TELLTALE_API_PUBLIC_URL: publicUrl,
    TELLTALE_API_INGEST_PUBLIC_URL: configured,
  });

test('a device gets the port of ingest, on the LAN even if the console was opened on loopback', () => {
  assert.equal(addressFor('127.0.0.1:8082').url, 'http://127.0.0.1:9090');
  assert.equal(addressFor('127.0.0.1:8082', 'http://192.168.1.20:8082').url, 'http://192.168.1.20:9090');
});

test('behind a proxy, the address keeps HTTPS and is a guess unless it is configured', () => {
  const proxy = 'https://example.org';
  assert.deepEqual(addressFor('example.org', proxy), { url: 'https://example.org:9090', is_configured: false });
  assert.deepEqual(addressFor('example.org', proxy, proxy), { url: proxy, is_configured: true });
});
