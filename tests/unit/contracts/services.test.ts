import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { test } from 'node:test';
import { SERVICE_NAMES, SERVICE_PORTS, SERVICES } from '../../../contracts/services.ts';
import { DATA_PLANE_SERVICES } from '../../../testbed/stack/data-plane.ts';

test('every folder of a service is in the manifest, and every service has its folder', () => {
  const folders = readdirSync('services', { withFileTypes: true }).filter((entry) => entry.isDirectory());
  // The gateway runs on the sensors' network, and broker-logins beside Mosquitto.
  assert.deepEqual(folders.map(({ name }) => name).sort(), [...SERVICE_NAMES, 'gateway', 'broker-logins'].sort());
  for (const { program } of Object.values(SERVICES)) assert.ok(existsSync(program.replace(/\.js$/, '.ts')), program);
});

test('no two services have the same port or the same user', () => {
  const ports = Object.values(SERVICE_PORTS);
  assert.equal(new Set(ports).size, ports.length);
  assert.equal(new Set(Object.values(SERVICES).map(({ user }) => user)).size, SERVICE_NAMES.length);
});

test('ingest is in the data plane and the API is not', () => {
  assert.deepEqual([DATA_PLANE_SERVICES.includes('ingest'), DATA_PLANE_SERVICES.includes('api')], [true, false]);
});

test('both ports of a service are listed under their settings', () => {
  for (const { settingsPrefix, port, adminPort } of Object.values(SERVICES)) {
    assert.equal(SERVICE_PORTS[`${settingsPrefix}PORT`], port);
    assert.equal(SERVICE_PORTS[`${settingsPrefix}ADMIN_PORT`], adminPort);
  }
});
