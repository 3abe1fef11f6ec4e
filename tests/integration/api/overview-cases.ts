import assert from 'node:assert/strict';
import type { RouteCases } from './route-cases.ts';

const RASTER = { kind: 'raster', url: 'https://tiles.example.org/{z}/{x}/{y}.png', attribution: '© Example' };

export const OVERVIEW_CASES: Readonly<Record<string, RouteCases>> = {
  'GET /v1/overview': { needs: 'viewer', right: { path: '/v1/overview' } },
  'PUT /v1/overview/monitors': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/overview/monitors', body: { monitors: 'sensors' } },
    bad: { path: '/v1/overview/monitors', body: { monitors: 'volcanoes' }, pointer: '/monitors' },
  },
  'GET /v1/overview/town': { needs: 'admin', isGlobal: true, right: { path: '/v1/overview/town' } },
  'GET /v1/overview/groups': {
    needs: 'viewer',
    right: { path: '/v1/overview/groups?group_by=tag' },
    bad: { path: '/v1/overview/groups?limit=101', pointer: '/limit' },
  },
  'GET /v1/overview/sensors': {
    needs: 'viewer',
    right: { path: '/v1/overview/sensors?group_by=tag' },
    bad: { path: '/v1/overview/sensors?limit=101', pointer: '/limit' },
  },
  'GET /v1/overview/traces': {
    needs: 'viewer',
    right: { path: '/v1/overview/traces' },
    bad: { path: '/v1/overview/traces?since=yesterday', pointer: '/since' },
  },
  'GET /v1/public-page': { needs: 'admin', isGlobal: true, right: { path: '/v1/public-page' } },
  'PATCH /v1/public-page': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/public-page', body: { name: 'Norcia' } },
    bad: { path: '/v1/public-page', body: { time_zone: 'Norcia' }, pointer: '/time_zone' },
  },
  'GET /v1/public-page/subscribers': { needs: 'admin', isGlobal: true, right: { path: '/v1/public-page/subscribers' } },
  'POST /v1/public-page/subscribers/removal': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/public-page/subscribers/removal', body: { all: 'push' } },
    bad: { path: '/v1/public-page/subscribers/removal', body: { all: 'sms' }, pointer: '/all' },
  },
  'GET /v1/data-centres': { needs: 'viewer', right: { path: '/v1/data-centres' } },
  'PUT /v1/data-centres': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/data-centres', body: { items: [] } },
    bad: {
      path: '/v1/data-centres',
      body: { items: [{ name: 'A', url: 'ftp://a.example' }] },
      pointer: '/items/0/url',
    },
  },
  'GET /v1/track-record': {
    needs: 'viewer',
    isGlobal: true,
    right: { path: '/v1/track-record' },
    bad: { path: '/v1/track-record?days=0', pointer: '/days' },
  },
  'PATCH /v1/track-record/settings': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/track-record/settings', body: { public: false } },
    bad: {
      path: '/v1/track-record/settings',
      body: { catalogue: { name: 'A', url: 'a.example' } },
      pointer: '/catalogue/url',
    },
  },
  // Not an earthquake: control/track-record.test.ts has those.
  'GET /v1/alerts/{id}/report': {
    needs: 'viewer',
    isGlobal: true,
    right: { path: '/v1/alerts/{north-alert}/report', status: 404 },
    bad: { path: `/v1/alerts/${'x'.repeat(65)}/report`, pointer: '/id' },
  },
  'GET /v1/public-stations': {
    needs: 'operator',
    isGlobal: true,
    right: { path: '/v1/public-stations?lat=38&lon=-122' },
    bad: { path: '/v1/public-stations?lat=98&lon=-122', pointer: '/lat' },
  },
  'GET /v1/past-epicentres': {
    needs: 'operator',
    isGlobal: true,
    right: { path: '/v1/past-epicentres?lat=38&lon=-122' },
    bad: { path: '/v1/past-epicentres?lat=98&lon=-122', pointer: '/lat' },
  },
  'PUT /v1/street-map': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/street-map', body: RASTER },
    bad: { path: '/v1/street-map', body: { ...RASTER, url: 'https://tiles.example.org/' }, pointer: '/url' },
  },
  // Only `telltale start` allows these changes, so network-access.test.ts covers their success.
  'GET /v1/network-access': { needs: 'admin', isGlobal: true, right: { path: '/v1/network-access' } },
  'PUT /v1/network-access/lan': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/network-access/lan', body: { host: 'telltale.lan' }, status: 409 },
    bad: { path: '/v1/network-access/lan', body: { host: 'telltale.lan:8082' }, pointer: '/host' },
  },
  'DELETE /v1/network-access/lan': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/network-access/lan', status: 409 },
  },
  'POST /v1/network-access/addresses': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/network-access/addresses', body: { address: '192.168.1.30', port: 80 }, status: 409 },
    bad: { path: '/v1/network-access/addresses', body: { address: '192.168.1.30', port: 0 }, pointer: '/port' },
  },
  'DELETE /v1/network-access/addresses/{address}/{port}': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/network-access/addresses/192.168.1.30/80', status: 404 },
    bad: { path: '/v1/network-access/addresses/ntfy.lan/80', pointer: '/address' },
  },
  'GET /v1/street-map': { needs: 'viewer', right: { path: '/v1/street-map' } },
  'DELETE /v1/street-map': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/street-map', check: (body) => assert.deepEqual(body, { street_map: null }) },
  },
};
