import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { DiskQueue, type QueueRecord } from '../../../../services/gateway/queue/disk-queue.ts';
import type { QueueEntry } from '../../../../services/gateway/queue/entry.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const entry = (value: number, device = 'a'): QueueEntry => ({
  device,
  series: [{ n: 'm', u: null, t: value, v: value }],
});
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index);
const valueOf = ({ entry: { series } }: QueueRecord) => series[0]?.t;

async function openFolder(maxBytes = 80_000) {
  const directory = await mkdtemp(join(tmpdir(), 'telltale-queue-'));
  const reported = { overflow: 0, disk_full: 0, damaged: 0 };
  const open = async () => {
    const queue = new DiskQueue({
      directory,
      maxBytes,
      nowUs: () => 1e15,
      checkpoint: () => Promise.resolve(),
      onLoss: (reason, readings) => (reported[reason] += readings),
      onDamage: (lines) => (reported.damaged += lines),
    });
    for (const record of await queue.recover()) queue.release(record);
    return queue;
  };
  return { directory, reported, open, [Symbol.asyncDispose]: () => rm(directory, { recursive: true }) };
}

async function fill(queue: DiskQueue, entries: readonly QueueEntry[]): Promise<void> {
  for (const each of entries) queue.release(queue.append(each));
  await queue.close();
}

async function drain(queue: DiskQueue, accepts = (_: QueueRecord) => true) {
  const values = [];
  for (let batch = await queue.nextBacklog(); batch !== undefined; batch = await queue.nextBacklog()) {
    for (const record of batch.records.filter(accepts)) {
      values.push(valueOf(record));
      queue.settle(record);
    }
    await batch.finish(3_600_000);
  }
  await queue.close();
  return values;
}

test('a backlog survives a restart in order, and leaves no file once it is delivered', async () => {
  await using folder = await openFolder();
  await fill(
    await folder.open(),
    range(0, 800).map((value) => entry(value)),
  );
  const queue = await folder.open();
  assert.equal(queue.readings, 800);
  assert.deepEqual(await drain(queue), range(0, 800));
  assert.deepEqual([queue.readings, queue.bytes, await readdir(folder.directory)], [0, 0, []]);
});

test('beyond the size limit the oldest readings are discarded and counted', async () => {
  await using folder = await openFolder(8000);
  const queue = await folder.open();
  await fill(
    queue,
    range(0, 500).map((value) => entry(value)),
  );
  assert.ok(queue.bytes <= 8000 && folder.reported.overflow > 300, `${queue.bytes} bytes`);
  assert.deepEqual(await drain(await folder.open()), range(folder.reported.overflow, 500));
});

test('a flipped byte and a torn tail cost only their own entries', async () => {
  await using folder = await openFolder();
  await fill(
    await folder.open(),
    range(0, 10).map((value) => entry(value)),
  );
  const path = join(folder.directory, (await readdir(folder.directory))[0] ?? '');
  await writeFile(path, (await readFile(path, 'utf8')).replace('"v":4', '"v":7').slice(0, -9));
  assert.deepEqual(await drain(await folder.open()), [0, 1, 2, 3, 5, 6, 7, 8]);
  assert.equal(folder.reported.damaged, 2);
});

test('a device that cannot send neither blocks the others nor keeps their readings on disk', async () => {
  await using folder = await openFolder();
  await fill(
    await folder.open(),
    range(0, 600).map((value) => entry(value, value % 100 === 0 ? 'stuck' : 'a')),
  );
  const queue = await folder.open();
  assert.equal((await drain(queue, ({ entry: { device } }) => device === 'a')).length, 594);
  assert.ok(queue.bytes < 600, `${queue.bytes} bytes`);
  assert.deepEqual(await drain(await folder.open()), [0, 100, 200, 300, 400, 500]);
});

test(
  'on a full disk a message is safe only once it is delivered, or written after all',
  { skip: !existsSync('/dev/full') && 'needs /dev/full' },
  async () => {
    using clock = new ManualClock('performance.now');
    await using folder = await openFolder();
    const queue = await folder.open();
    await symlink('/dev/full', join(folder.directory, '0000000001-1000000000-open.log'));
    const safe: number[] = [];
    const [delivered, waiting] = [queue.append(entry(1)), queue.append(entry(2))];
    const done = [delivered, waiting].map((record, index) => queue.whenSafe(record).then(() => safe.push(index)));
    queue.settle(delivered);
    queue.release(waiting);
    await done[0];
    assert.deepEqual([safe, queue.diskError, queue.readings], [[0], 'ENOSPC', 1]);

    // The empty segment is replaced after a while.
    clock.advance(5000);
    queue.maintain();
    queue.maintain();
    await done[1];
    await queue.close();
    assert.deepEqual(await drain(await folder.open()), [2]);
    assert.equal(folder.reported.disk_full, 0);
  },
);
