import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeText } from '../../../../core/text/decode-text.ts';

const TEXT = '{"headline": "Zu heiß im Kühlraum 冷"}\r\n';
const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');

test('UTF-8 with and without a byte order mark, and UTF-16 with one, are the same text', () => {
  for (const bytes of [Buffer.from(TEXT), Buffer.from(`\ufeff${TEXT}`), utf16(TEXT), utf16(TEXT).swap16()]) {
    assert.deepEqual(decodeText(bytes), { ok: true, value: TEXT });
  }
  assert.deepEqual(decodeText(new Uint8Array()), { ok: true, value: '' });
});

test('anything else is refused by name, with what to do', () => {
  for (const [bytes, why] of [
    [Buffer.from('first\nKühlhaus', 'latin1'), /^not UTF-8: save it as UTF-8 \(line 2 is/],
    [Buffer.from('ff41', 'hex'), /^not UTF-8/],
    [Buffer.from('fe41', 'hex'), /^not UTF-8/],
    [Buffer.from('41fe', 'hex'), /^not UTF-8/],
    [Buffer.from('Pécs', 'latin1'), /^not UTF-8: save it/],
    [Buffer.from('41ff', 'hex'), /^not UTF-8/],
    [Buffer.from('{"a": 1}', 'utf16le'), /^not UTF-8: it has zero bytes; save it as UTF-8$/],
    [utf16(TEXT).subarray(0, -1), /^damaged UTF-16: save it as UTF-8$/],
    [Buffer.from('504b030414000600ff', 'hex'), /^not UTF-8: it is a ZIP archive or an Excel workbook; save it as/],
  ] as const) {
    const text = decodeText(bytes);
    assert.match(text.ok ? text.value : text.error, why);
    assert.equal(text.ok, false);
  }
});
