import assert from 'node:assert/strict';
import type { LatestReading } from '../../../contracts/api/latest-readings.ts';
import type { Report } from '../../../contracts/api/records.ts';
import type { ReportSchedule } from '../../../contracts/api/report-schedules.ts';
import type { RouteCases } from './route-cases.ts';

const dateIn = (days: number): string => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);
const DAYS = { from: dateIn(-1), to: dateIn(1) };
const query = (device: string): string => `?device=${device}&from=${DAYS.from}&to=${DAYS.to}`;
const review = (id: string, digest = '0'.repeat(64)) => ({
  path: '/v1/readings/report/reviews',
  body: { ...DAYS, devices: [{ id, metrics: [], digest }] },
});
const schedule = (device: string, channel = 'mail') => ({
  path: '/v1/report-schedules',
  body: { devices: [device], period: 'weekly', channel, recipients: ['inspector@example.org'] },
});
const ofSchedule = (suffix: string, status: number): RouteCases => ({
  needs: 'admin',
  right: { path: `/v1/report-schedules/{north-schedule}${suffix}`, status },
  elsewhere: {
    theirs: { path: `/v1/report-schedules/{south-schedule}${suffix}` },
    missing: { path: `/v1/report-schedules/00000000-0000-4000-8000-000000000000${suffix}` },
  },
  bad: { path: `/v1/report-schedules/mine${suffix}`, pointer: '/id' },
});

export const RECORD_CASES: Readonly<Record<string, RouteCases>> = {
  'GET /v1/report-schedules': {
    needs: 'admin',
    right: {
      path: '/v1/report-schedules',
      check: ({ items }: { items: ReportSchedule[] }) =>
        assert.deepEqual(
          items.map(({ devices }) => devices),
          [['north-1']],
        ),
    },
  },
  'POST /v1/report-schedules': {
    needs: 'admin',
    right: { ...schedule('north-1'), status: 201 },
    elsewhere: { theirs: schedule('south-1'), missing: schedule('no-such') },
    bad: { ...schedule('north-1', 'siren'), pointer: '/channel' },
  },
  'PUT /v1/report-schedules/{id}': {
    needs: 'admin',
    right: { ...schedule('north-1'), path: '/v1/report-schedules/{north-schedule}' },
    elsewhere: {
      theirs: { ...schedule('north-1'), path: '/v1/report-schedules/{south-schedule}' },
      missing: { ...schedule('north-1'), path: '/v1/report-schedules/00000000-0000-4000-8000-000000000000' },
    },
    bad: { ...schedule('north-1', 'siren'), path: '/v1/report-schedules/{north-schedule}', pointer: '/channel' },
  },
  'POST /v1/report-schedules/{id}/emails': ofSchedule('/emails', 202),
  'DELETE /v1/report-schedules/{id}': ofSchedule('', 204),
  'GET /v1/readings/latest': {
    needs: 'viewer',
    right: {
      path: '/v1/readings/latest?metric=probe',
      check: ({ items }: { items: LatestReading[] }) =>
        assert.deepEqual(
          items.map(({ device }) => device),
          ['north-1'],
        ),
    },
    bad: { path: '/v1/readings/latest?format=csv', pointer: '/format' },
  },
  'GET /v1/readings/export': {
    needs: 'viewer',
    right: {
      path: `/v1/readings/export?from=${DAYS.from}&to=${DAYS.to}`,
      check: (csv: string) => assert.deepEqual([csv.includes(',north-1,'), csv.includes('south')], [true, false]),
    },
    elsewhere: {
      theirs: { path: `/v1/readings/export${query('south-1')}` },
      missing: { path: `/v1/readings/export${query('no-such')}` },
    },
    bad: { path: '/v1/readings/export?from=yesterday', pointer: '/from' },
  },
  'POST /v1/readings/export': {
    needs: 'viewer',
    right: {
      path: '/v1/readings/export',
      body: { device: ['north-1'], ...DAYS },
      check: ({ url }: { url: string }) => assert.match(url, /^\/v1\/readings\/download\?ticket=/),
    },
    bad: { path: '/v1/readings/export', body: { ...DAYS, time_zone: 'Mars' }, pointer: '/time_zone' },
  },
  'GET /v1/readings/download': {
    needs: 'nobody',
    right: { path: '/v1/readings/download?ticket=unknown', status: 404 },
    bad: { path: '/v1/readings/download', pointer: '/ticket' },
  },
  'GET /v1/readings/report': {
    needs: 'viewer',
    right: {
      path: `/v1/readings/report${query('north-1')}`,
      check: ({ devices }: Report) => assert.equal(devices[0]?.id, 'north-1'),
    },
    elsewhere: {
      theirs: { path: `/v1/readings/report${query('south-1')}` },
      missing: { path: `/v1/readings/report${query('no-such')}` },
    },
    bad: { path: '/v1/readings/report?device=north-1&from=2026-02-02&to=2026-02-01', pointer: '/to' },
  },
  'POST /v1/readings/report/reviews': {
    needs: 'operator',
    right: { ...review('north-1'), status: 204 },
    elsewhere: { theirs: review('south-1'), missing: review('no-such') },
    bad: { ...review('north-1', 'abc'), pointer: '/devices/0/digest' },
  },
  'PUT /v1/readings/report/premises': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/readings/report/premises', body: { name: 'Farmacia Sol', address: 'Calle Mayor 1' } },
    bad: { path: '/v1/readings/report/premises', body: { name: '', address: 'Calle Mayor 1' }, pointer: '/name' },
  },
};
