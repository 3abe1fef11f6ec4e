import assert from 'node:assert/strict';
import { test } from 'node:test';
import { generate } from 'mqtt-packet';
import { PacketReader } from '../../../../services/gateway/inputs/mqtt-packets.ts';
import { minimalFilters } from '../../../../services/gateway/inputs/topic-filters.ts';

const publish = (topic: string, payload: string, messageId: number) =>
  generate({ cmd: 'publish', topic, payload, messageId, qos: 1, dup: false, retain: false });

test('packets are read however the stream is cut, and an oversized one is skipped but can be acknowledged', () => {
  const stream = Buffer.concat([
    publish('a', 'x'.repeat(200), 1),
    publish('ü', 'y'.repeat(200_000), 300),
    publish('c', '', 3),
  ]);
  for (const size of [7, 1000, 65_536, stream.length]) {
    const reader = new PacketReader(200);
    const packets = [];
    for (let start = 0; start < stream.length; start += size)
      packets.push(...reader.read(stream.subarray(start, start + size)));
    assert.deepEqual(
      packets.map((packet) => packet.kind === 'publish' && [packet.topic, packet.id, packet.isTruncated]),
      [
        ['a', 1, false],
        ['ü', 300, true],
        ['c', 3, false],
      ],
    );
  }
});

test('a reply in another protocol is an error', () => {
  assert.throws(() => [...new PacketReader(200).read(Buffer.from('HTTP/1.1 400 Bad Request\r\n'))], RangeError);
});

test('filters that another covers, or that a broker would refuse, are left out', () => {
  assert.deepEqual(minimalFilters(['a/b', 'a/+', 'a/+', 'b/#', 'b', 'b/+/c', 'a/b/c', 'c#', '']), [
    'a/+',
    'b/#',
    'a/b/c',
  ]);
});
