import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCEPTED, httpReply, startRegisteredDevice, valuesOf } from '../../../support/c-replies.ts';

const SERVERS = 'https://a.example,http://b.example:8080,https://c.example/';

test('the client leaves a server that is down at once, and stays with the one that works', async () => {
  const outages = [undefined, httpReply(503, { code: 'temporary-reduced-capacity' }, 'Retry-After: 30\r\n')];
  for (const outage of [...outages, httpReply(404, '<html>'), 'refused']) {
    await using device = await startRegisteredDevice();
    assert.equal(await device.setServers(SERVERS), 0);
    let connections = 0;
    device.allows = (callback) => !(outage === 'refused' && callback === 'connect' && connections++ === 0);
    device.respond = () => (device.host === 'a.example' ? outage : ACCEPTED);
    for (const value of [1, 2]) {
      await device.add(value);
      await device.runFor(0);
      await device.advance(60_000);
    }
    const toSecond = device.requests.filter(({ head }) => head.includes('\r\nHost: b.example:8080\r\n'));
    assert.deepEqual(valuesOf(toSecond), [1, 2], outage);
    assert.equal(device.requests.length, outage === 'refused' ? 2 : 3);
    assert.equal(device.log.filter((line) => line === 'switched to ingest at b.example:8080').length, 1);
  }
});

test('a quota is not evaded at another address', async () => {
  await using device = await startRegisteredDevice();
  await device.setServers(SERVERS);
  device.respond = () => httpReply(429, { code: 'quota-exceeded' }, 'Retry-After: 1\r\n');
  await device.add(1);
  await device.runFor(1500);
  assert.deepEqual([device.requests.length, device.host], [2, 'a.example']);
});

test('when every server fails, the client backs off and waits longer for each, so that a slow link works', async () => {
  await using device = await startRegisteredDevice();
  await device.setServers(SERVERS);
  const attempts: string[] = [];
  device.respond = async () => {
    attempts.push(`${device.host[0]} ${device.readTimeoutMs}`);
    await device.advance(Math.min(3000, device.readTimeoutMs));
    return device.readTimeoutMs > 3000 ? ACCEPTED : undefined;
  };
  await device.add(1);
  await device.runFor(0);
  assert.deepEqual(attempts, ['a 2000', 'b 2000', 'c 2000']);
  await device.runFor(5000);
  await device.add(2);
  await device.runFor(0);
  assert.deepEqual(attempts.slice(3), ['a 4000', 'a 6000']);
});

test('an invalid list of servers is refused, and the previous one stays', async () => {
  await using device = await startRegisteredDevice();
  await device.setServers('http://kept');
  for (const urls of ['', 'http://a,', ',http://a', 'http://a, http://b', `${SERVERS},http://d`, 'h'.repeat(200)]) {
    assert.equal(await device.setServers(urls), -10, urls);
  }
  await device.add(1);
  await device.runFor(0);
  assert.deepEqual([device.host, device.readTimeoutMs], ['kept', 12_000]);
});
