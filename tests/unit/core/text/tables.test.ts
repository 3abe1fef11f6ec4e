import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CsvNumberParser } from '../../../../core/text/decimal-comma.ts';
import { formatCsv, unescapeCsvCell } from '../../../../core/text/format-csv.ts';
import { parseCsv } from '../../../../core/text/parse-csv.ts';

const cellsOf = (text: string): readonly (readonly string[])[] => parseCsv(text).map(({ cells }) => cells);

test('cells stand between commas, semicolons or tabs, whichever the first line has most of', () => {
  assert.deepEqual(cellsOf('a,b\n1;2,3'), [
    ['a', 'b'],
    ['1;2', '3'],
  ]);
  assert.deepEqual(cellsOf('\n a ;b;c,d\n'), [['a', 'b', 'c,d']]);
  assert.deepEqual(cellsOf('a\tb\tc,d'), [['a', 'b', 'c,d']]);
  assert.deepEqual(cellsOf('a,b;c'), [['a', 'b;c']]);
  assert.deepEqual(cellsOf('a,,c\n1,2,\n,,'), [
    ['a', '', 'c'],
    ['1', '2', ''],
  ]);
  assert.deepEqual(cellsOf('1,'), [['1', '']], 'a last line without an end');
  assert.deepEqual(cellsOf(''), []);
});

test('a file may say what stands between its cells', () => {
  for (const [text, line] of [
    ['sep=|\na|b,c', 2],
    ['"SEP=|"\r\na|b,c', 2],
    ['"sep=|"\ra|b,c', 2],
  ] as const) {
    assert.deepEqual(parseCsv(text), [{ line, cells: ['a', 'b,c'] }]);
  }
  assert.deepEqual(cellsOf('x sep=|\na|b'), [['x sep=|'], ['a|b']]);
});

test('a cell in quotes has separators, quotes and line ends, and rows know their lines', () => {
  const text = 'id;"na""me\r\nx" ;c\r\n\r\n;;\r1;"2;3";4\n';
  assert.deepEqual(parseCsv(text), [
    { line: 1, cells: ['id', 'na"me\r\nx', 'c'] },
    { line: 5, cells: ['1', '2;3', '4'] },
  ]);
  assert.deepEqual(cellsOf('a,"b\nc'), [['a', '"b'], ['c']], 'a quote that nothing ends is a character');
  assert.deepEqual(cellsOf('a,"b"c,d'), [['a', '"b"c', 'd']]);
});

test('a spreadsheet runs nothing that is written for it, and reads it as it was', () => {
  const texts = ['=1+1', '+1', '-1', '@a', '\uff1da', "'=x", 'a=b', "'x", 'plain'];
  const lines = formatCsv(
    ['text'],
    texts.map((text) => [text]),
  ).slice(1);
  assert.deepEqual(lines, ["'=1+1", "'+1", "'-1", "'@a", "'\uff1da", "''=x", 'a=b', "'x", 'plain']);
  assert.deepEqual(lines.map(unescapeCsvCell), texts);
  assert.deepEqual(formatCsv(['\tx'], []), ["'\\tx"]);
});

test('numbers are numbers, nothing is empty, and what separates cells stands in quotes', () => {
  assert.deepEqual(
    formatCsv(
      ['a', 'b,c'],
      [
        [-1.5, null],
        [true, 'd"e'],
        ['f;g', 'h\ni'],
      ],
    ),
    ['a,"b,c"', '-1.5,', 'true,"d""e"', '"f;g",h\\ni'],
  );
});

test('a comma is the decimal point of a whole table or of none of it', () => {
  const read = (texts: readonly string[], text: string) => {
    const number = new CsvNumberParser(texts).parse(text);
    return number?.ok === false ? 'unclear' : number?.value;
  };
  assert.equal(read(['1,5', '2'], '-0,25'), -0.25);
  assert.equal(read(['1,234', '1,5'], '1,234'), 1.234);
  assert.equal(read(['0,125'], '1,234'), 1.234);
  assert.equal(read(['1234,567'], '1,234'), 1.234);
  assert.equal(read(['1,234'], '1,234'), 'unclear');
  assert.equal(read(['-12,345', '+123,456'], '1,234'), 'unclear');
  assert.equal(read(['1,5', '2.5'], '1,5'), 'unclear');
  assert.equal(read(['1,5', '2.5'], '2.5'), 2.5);
  for (const [text, value] of [
    ['+5', 5],
    ['.5', 0.5],
    ['5.', 5],
    ['-1.5e3', -1500],
    ['2E-1', 0.2],
  ] as const) {
    assert.equal(read([], text), value);
  }
  for (const text of ['1 000', '1.000.000', '1,2,3']) assert.equal(read(['1,5'], text), 'unclear');
  for (const text of ['', 'warm', 'a1', '1a', '1.5 m']) assert.equal(read(['1,5'], text), undefined, text);
});

test('a first line of spaces does not decide what stands between cells', () => {
  assert.deepEqual(cellsOf('  \na;b'), [['a', 'b']]);
});

test('numbers of a table may have several digits in each of their parts', () => {
  for (const [text, value] of [
    ['47.4979', 47.4979],
    ['47,4979', 47.4979],
    ['.25', 0.25],
    ['1.5E-10', 1.5e-10],
  ] as const) {
    assert.deepEqual(new CsvNumberParser([text]).parse(text), { ok: true, value }, text);
  }
});
