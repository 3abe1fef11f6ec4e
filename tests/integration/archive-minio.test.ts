import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, before, test } from 'node:test';
import {
  CreateBucketCommand,
  DeleteObjectCommand,
  ListObjectVersionsCommand,
  PutBucketLifecycleConfigurationCommand,
  PutBucketVersioningCommand,
  PutObjectLockConfigurationCommand,
  S3Client,
  type BucketLifecycleConfiguration,
} from '@aws-sdk/client-s3';
import { archiveClosedDays, deleteUnusedObjects } from '../../control/system/archive/archive-closed-days.ts';
import { ObjectStore } from '../../platform/archive/object-store.ts';
import { setArchiveUrl } from '../../platform/archive/read-block.ts';
import { listSeries, readSeries } from '../../platform/postgres/readings/read-series.ts';
import { chunkPack, evenTimes, noise } from '../../testbed/readings/waveforms.ts';
import { runTelltale } from '../support/command-line.ts';
import { startLoopbackServer, type LoopbackServer } from '../../testbed/stack/loopback-server.ts';
import { findProgram } from '../support/other-programs.ts';
import { createReadingsStore } from '../support/persisting.ts';
import { countTableRows } from '../support/waveforms.ts';
import { openWorkerStores } from '../support/worker-stores.ts';
import { loadSeriesAs } from '../../control/fleet/readings/series-views.ts';

const MINIO = findProgram('minio');
const skip = MINIO === undefined && 'MinIO is not installed: install it or micromamba, as tests/README.md describes';
const [ACCESS_KEY, SECRET_KEY, REGION] = ['telltale', 'secret/with+signs', 'eu-west-1'];
const MIDNIGHT_US = Date.parse('2025-03-02T00:00:00Z') * 1000;
const DAYS = ['chunks_p20250301', 'chunks_p20250302'];

let minio: LoopbackServer;
let s3: S3Client;
before(async () => {
  if (skip) return;
  minio = await startLoopbackServer({
    program: MINIO,
    args: (address) => ['server', '--address', address, 'data'],
    env: {
      MINIO_ROOT_USER: ACCESS_KEY,
      MINIO_ROOT_PASSWORD: SECRET_KEY,
      MINIO_SITE_REGION: REGION,
      MINIO_BROWSER: 'off',
      MINIO_UPDATE: 'off',
    },
    readyPath: '/minio/health/cluster',
  });
  s3 = new S3Client({
    endpoint: minio.origin,
    region: REGION,
    defaultsMode: 'standard',
    forcePathStyle: true,
    credentials: { accessKeyId: ACCESS_KEY, secretAccessKey: SECRET_KEY },
  });
});
after(async () => {
  if (skip) return;
  setArchiveUrl(undefined);
  s3.destroy();
  await minio[Symbol.asyncDispose]();
});

const urlOf = (bucket: string): string =>
  `${minio.origin.replace('//', `//${ACCESS_KEY}:${encodeURIComponent(SECRET_KEY)}@`)}/${bucket}/town/a?region=${REGION}`;

function openObjects(url: string) {
  const objects = new ObjectStore(url);
  return Object.assign(objects, { [Symbol.dispose]: () => objects.close() });
}

async function createBucket(Bucket: 'plain' | 'versioned' | 'locked'): Promise<void> {
  await s3.send(new CreateBucketCommand({ Bucket, ObjectLockEnabledForBucket: Bucket === 'locked' }));
  if (Bucket === 'versioned')
    await s3.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status: 'Enabled' } }));
  if (Bucket !== 'locked') return;
  const Rule = { DefaultRetention: { Mode: 'COMPLIANCE', Days: 1 } } as const;
  const ObjectLockConfiguration = { ObjectLockEnabled: 'Enabled', Rule } as const;
  await s3.send(new PutObjectLockConfigurationCommand({ Bucket, ObjectLockConfiguration }));
}

for (const [bucket, outcome, left] of [
  ['plain', 'erases its objects', 0],
  ['versioned', 'only adds delete markers', 2],
  ['locked', 'only adds delete markers', 2],
] as const) {
  test(`a ${bucket} bucket returns what was archived, and retention ${outcome}`, { skip }, async () => {
    await createBucket(bucket);
    await using stores = await openWorkerStores();
    const { database } = stores;
    using objects = openObjects(urlOf(bucket));
    const run = async (...args: string[]) => {
      const settings = { DATABASE_URL: stores.databaseUrl, TELLTALE_ARCHIVE_URL: urlOf(bucket) };
      const { code, stderr } = await runTelltale([...args, '--yes'], settings);
      assert.equal(code, 0, stderr);
    };
    const read = async () =>
      readSeries(database, await loadSeriesAs(database, await listSeries(database, ['dev']), 'stored'), {});
    const metrics = { acc_x: noise, acc_z: (us: number) => noise(us + 1) };
    await createReadingsStore(database).store(
      [-2e6, 1e6].map((us) => chunkPack({ device: 'dev', timesUs: evenTimes(MIDNIGHT_US + us, 100), metrics })),
    );
    const expected = await read();
    assert.equal(expected.flat().length, 400);

    setArchiveUrl(urlOf(bucket));
    assert.deepEqual(await archiveClosedDays({ database, objects }, { endedByMs: Date.parse('2025-04-01') }), DAYS);
    assert.equal(await countTableRows(database, 'chunks', 'dev'), 0);
    assert.deepEqual(await read(), expected);
    await run('archive', 'restore', '--from', '2025-03-02', '--to', '2025-03-02');
    assert.equal(await countTableRows(database, 'chunks', 'dev'), 1);
    assert.deepEqual(await read(), expected);

    await run('retention', 'drop', '--before', '2025-03-03', '--table', 'chunks');
    await deleteUnusedObjects({ database, objects }, 30);
    await database.query(`UPDATE archive_unused_objects SET since = since - interval '31 days'`);
    await deleteUnusedObjects({ database, objects }, 30);
    const { Versions = [], DeleteMarkers = [] } = await s3.send(new ListObjectVersionsCommand({ Bucket: bucket }));
    assert.deepEqual([Versions.length, DeleteMarkers.filter((marker) => marker.IsLatest).length], [left, left]);
    for (const { Key, VersionId } of bucket === 'locked' ? Versions : [])
      await assert.rejects(s3.send(new DeleteObjectCommand({ Bucket: bucket, Key, VersionId })), /WORM protected/);
  });
}

test('a versioned bucket accepts the lifecycle rule of the manual', { skip }, async () => {
  const [rules = ''] = /^\{ "Rules".*?\}$/ms.exec(readFileSync('docs/storage.md', 'utf8')) ?? [];
  const LifecycleConfiguration = JSON.parse(rules) as BucketLifecycleConfiguration;
  await s3.send(new CreateBucketCommand({ Bucket: 'expiring', ObjectLockEnabledForBucket: true }));
  await s3.send(new PutBucketLifecycleConfigurationCommand({ Bucket: 'expiring', LifecycleConfiguration }));
});

test('an upload has the checksum that Amazon S3 requires for a locked bucket', async (t) => {
  const checksums: unknown[] = [];
  const server = createServer((request, response) => {
    checksums.push(request.headers['content-md5']);
    request.resume().on('end', () => response.end());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  using objects = openObjects(`http://key:secret@127.0.0.1:${(server.address() as AddressInfo).port}/bucket`);
  await objects.put('day', Buffer.from('abc'));
  // RFC 1321's test vector.
  assert.deepEqual(checksums, [Buffer.from('900150983cd24fb0d6963f7d28e17f72', 'hex').toString('base64')]);
});

test('a wrong key, region or bucket is named in the error', { skip }, async () => {
  const url = urlOf('missing');
  await s3.send(new CreateBucketCommand({ Bucket: 'present' }));
  for (const [wrong, expected] of [
    [url, /bucket does not exist/],
    [urlOf('present').replace('@', 'wrong@'), /signature/],
    [urlOf('present').replace(/\?.*/, ''), /region is wrong; expecting 'eu-west-1'/],
  ] as const) {
    using objects = openObjects(wrong);
    await assert.rejects(objects.put('day', Buffer.from('samples')), expected);
  }
});
