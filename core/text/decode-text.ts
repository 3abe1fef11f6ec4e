import { successResult, failureResult, type Result } from '../result.ts';

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

const LINE_END = 0x0a;

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark. An error says what the bytes appear to be and how to convert them.
 */
export function decodeText(bytes: Uint8Array): Result<string, string> {
  const encoding = encodingOf(bytes);
  let text: string;
  try {
    text = createTextDecoder(bytes).decode(bytes);
  } catch {
    return failureResult(encoding === 'utf-8' ? explainInvalidUtf8(bytes) : 'damaged UTF-16: save it as UTF-8');
  }
  return text.includes('\0')
    ? failureResult(`not UTF-8: it has zero bytes; ${fileTypeHint(bytes)}save it as UTF-8`)
    : successResult(text);
}

/** Windows-1252 differs from Latin-1 in the bytes 0x80 to 0x9f. Some Node.js versions decode it as Latin-1. */
const WINDOWS_1252 = '€\ufffd‚ƒ„…†‡ˆ‰Š‹Œ\ufffdŽ\ufffd\ufffd‘’“”•–—˜™š›œ\ufffdžŸ';
/** Signatures of ZIP archives (xlsx, ods, numbers) and of compound files (xls). */
const WORKBOOK_SIGNATURES = ['80,75,3,4', '208,207,17,224'];

export interface SpreadsheetText {
  readonly text: string;
  /** The file is not Unicode and was read as Windows-1252, which is a guess. */
  readonly isGuessed: boolean;
}

/** Like `decodeText`, but also reads Windows-1252, which Excel's plain "CSV" has in western regions. */
export function decodeSpreadsheetText(bytes: Uint8Array): Result<SpreadsheetText, string> {
  if (WORKBOOK_SIGNATURES.includes(bytes.subarray(0, 4).join())) {
    return failureResult('a workbook: open it in the spreadsheet and save as CSV UTF-8');
  }
  const unicode = decodeText(bytes);
  if (unicode.ok) return successResult({ text: unicode.value, isGuessed: false });
  // Valid multi-byte characters indicate damaged UTF-8, which Windows-1252 would garble.
  const isUnicode = encodingOf(bytes) !== 'utf-8' || /[^\p{ASCII}\ufffd]/u.test(new TextDecoder().decode(bytes));
  if (isUnicode || bytes.includes(0)) return unicode;
  const text = new TextDecoder('latin1')
    .decode(bytes)
    .replace(/[\u0080-\u009f]/g, (character) => WINDOWS_1252.charAt(character.charCodeAt(0) - 0x80));
  return successResult({ text, isGuessed: true });
}

/**
 * Creates a decoder for streamed text.
 * @param start the first bytes; at least two, if available
 */
export function createTextDecoder(start: Uint8Array): InstanceType<typeof TextDecoder> {
  return new TextDecoder(encodingOf(start), { fatal: true });
}

function encodingOf([first, second]: Uint8Array): Encoding {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/** Builds an error message naming the first line that is not valid UTF-8. */
function explainInvalidUtf8(bytes: Uint8Array): string {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let line = 1;
  for (let from = 0; from < bytes.length; line += 1) {
    const end = bytes.indexOf(LINE_END, from);
    const to = end === -1 ? bytes.length : end + 1;
    try {
      decoder.decode(bytes.subarray(from, to));
    } catch {
      break;
    }
    from = to;
  }
  return `not UTF-8: ${fileTypeHint(bytes)}save it as UTF-8 (line ${line} is the first that cannot be read)`;
}

/** Excel workbooks are ZIP archives. */
function fileTypeHint([first, second]: Uint8Array): string {
  return first === 0x50 && second === 0x4b ? 'it is a ZIP archive or an Excel workbook; ' : '';
}
