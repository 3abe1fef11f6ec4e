import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FrameBoundaryTracker } from '../../../../services/api/alerting/alert-sockets/frame-boundary-tracker.ts';

const HEAD = Buffer.from('HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n');

function frame(length: number): Buffer {
  const payload = Buffer.alloc(length, 0x7e);
  if (length < 126) return Buffer.concat([Buffer.of(0x81, length), payload]);
  const head = Buffer.alloc(length < 65_536 ? 4 : 10);
  head[0] = 0x81;
  head[1] = length < 65_536 ? 126 : 127;
  if (length < 65_536) head.writeUInt16BE(length, 2);
  else head.writeBigUInt64BE(BigInt(length), 2);
  return Buffer.concat([head, payload]);
}

test('it finds the ends of frames however the bytes are cut', () => {
  const frames = [0, 1, 125, 126, 300, 65_535, 65_536, 5].map(frame);
  const ends = new Set([HEAD.length]);
  let end = HEAD.length;
  for (const { length } of frames) ends.add((end += length));
  const all = Buffer.concat([HEAD, ...frames]);
  for (const step of [1, 2, 3, 7, 1000, all.length]) {
    const follower = new FrameBoundaryTracker();
    for (let at = 0; at < all.length; at += step) {
      const chunk = all.subarray(at, at + step);
      const expected = [...ends].find((each) => each > at && each <= at + chunk.length);
      assert.equal(follower.push(chunk), expected === undefined ? undefined : expected - at, `${step} at ${at}`);
      assert.equal(follower.isBetweenFrames, ends.has(at + chunk.length), `${step} at ${at}`);
    }
  }
});

test('nothing of ours may begin before the handshake is over', () => {
  const follower = new FrameBoundaryTracker();
  assert.equal(follower.isBetweenFrames, false);
  follower.push(HEAD.subarray(0, -1));
  assert.equal(follower.isBetweenFrames, false);
  assert.equal(follower.push(HEAD.subarray(-1)), 1);
});
