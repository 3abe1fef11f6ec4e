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
