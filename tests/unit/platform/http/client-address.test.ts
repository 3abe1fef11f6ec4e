import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  ClientAddressResolver,
  parseIpAddress,
  parseCidr,
  rateLimitKeyOfAddress,
} from '../../../../platform/http/client-address.ts';
import { unicodeStringArbitrary } from '../../../../measure/fuzz/arbitraries/any-text.ts';

function network(text: string): NonNullable<ReturnType<typeof parseCidr>> {
  const parsed = parseCidr(text);
  assert.ok(parsed);
  return parsed;
}

const behindProxies = new ClientAddressResolver([network('10.0.0.0/8'), network('2001:db8::/32')]);
const find = (peer: string, forwardedFor = ''): string | undefined =>
  behindProxies.find(peer, forwardedFor)?.toString();
const source = (text: string): string | undefined => {
  const address = parseIpAddress(text);
  return address === undefined ? undefined : rateLimitKeyOfAddress(address);
};

test('a peer that is no proxy of ours is the client, whatever it claims', () => {
  assert.equal(find('203.0.113.7', '198.51.100.1'), '203.0.113.7');
  assert.equal(new ClientAddressResolver([]).find('10.0.0.1', '198.51.100.1')?.toString(), '10.0.0.1');
});

test('behind proxies the client is the last address that is not one of them', () => {
  assert.equal(find('10.0.0.1', '198.51.100.1'), '198.51.100.1');
  assert.equal(find('10.0.0.1', '1.1.1.1, 198.51.100.1, 10.9.9.9'), '198.51.100.1');
  assert.equal(find('2001:db8::1', '2001:4860::9,2001:db8::2'), '2001:4860::9');
});

test('a proxy that names nobody, or nonsense, counts itself', () => {
  assert.equal(find('10.0.0.1'), '10.0.0.1');
  assert.equal(find('10.0.0.1', 'unknown'), '10.0.0.1');
  assert.equal(find('10.0.0.1', '198.51.100.1, _hidden, 10.0.0.3'), '10.0.0.3');
  assert.equal(find('10.0.0.1', '10.0.0.2'), '10.0.0.2');
});

test('an entry may have a port, brackets, a zone or quotes', () => {
  for (const entry of ['198.51.100.8:50123', '"198.51.100.8:80"', '[::ffff:198.51.100.8]:1', '::ffff:198.51.100.8:80'])
    assert.equal(find('10.0.0.1', `1.1.1.1, ${entry}, 10.0.0.2:443`), '198.51.100.8', entry);
  for (const entry of ['[2001:4860::9]', '[2001:4860::9]:443', '2001:4860::9:50123', '2001:4860:0:0:0:0:0:9:443'])
    assert.equal(find('10.0.0.1', `${entry}, [2001:db8::2]:443`), '2001:4860::9', entry);
  assert.equal(behindProxies.sourceOf('10.0.0.1', '[fe80::1%12]:50123'), 'fe80::/64');
});

test("a trusted proxy's unreadable entry is logged once, and nobody else's", () => {
  const logged: unknown[] = [];
  const resolver = new ClientAddressResolver([network('10.0.0.0/8')], {
    warn: (fields: unknown) => logged.push(fields),
  });
  resolver.find('203.0.113.7', 'forged');
  resolver.find('10.0.0.1', 'forged, 198.51.100.1');
  resolver.find('10.0.0.1', '');
  resolver.find('10.0.0.1', 'client.example:80');
  resolver.find('10.0.0.1', 'unknown');
  assert.deepEqual(logged, [{ proxy: '10.0.0.1', entry: 'client.example:80' }]);
});

test('an IPv4 address in IPv6 form is the same source', () => {
  assert.equal(find('::ffff:203.0.113.7'), '203.0.113.7');
  assert.equal(find('::ffff:10.0.0.1', '198.51.100.1'), '198.51.100.1');
  assert.equal(source('::ffff:cb00:7107'), '203.0.113.7');
});

test('IPv4 counts by address and IPv6 by /64', () => {
  assert.equal(source('203.0.113.7'), '203.0.113.7');
  assert.equal(source('2001:db8:1:2:3:4:5:6'), '2001:db8:1:2::/64');
  assert.equal(source('2001:db8:1:2:ffff::1'), '2001:db8:1:2::/64');
});

test('any text is an address or none, never an exception', async () => {
  await fc.assert(
    fc.property(unicodeStringArbitrary(), fc.ipV6(), fc.ipV4Extended(), (text, v6, v4) => {
      for (const peer of [text, v6, v4]) behindProxies.find(peer, text);
      parseCidr(text);
    }),
  );
});
