import { BYTE_ORDER_MARK } from '../../core/text/format-csv.ts';

/** Saves text as a file. CSV gets a byte order mark, without which Excel garbles accented letters. */
export function downloadFile(name: string, type: string, text: string): void {
  const needsMark = type === 'text/csv' && !text.startsWith(BYTE_ORDER_MARK);
  const url = URL.createObjectURL(new Blob([needsMark ? BYTE_ORDER_MARK : '', text], { type }));
  downloadUrl(url, name);
  URL.revokeObjectURL(url);
}

/** Hands a URL to the browser's download manager, which streams it to disk. */
export function downloadUrl(url: string, name = ''): void {
  const link = document.createElement('a');
  link.href = url;
  link.download = name;
  link.click();
}

/** Reads a file's raw bytes as base64; the API detects the text encoding. */
export async function readFileAsBase64(file: File): Promise<string> {
  const bytes = new Uint8Array(await file.arrayBuffer());
  let text = '';
  for (let from = 0; from < bytes.length; from += CHUNK_BYTES) {
    text += String.fromCharCode(...bytes.subarray(from, from + CHUNK_BYTES));
  }
  return btoa(text);
}

/** Some browsers limit the number of function arguments. */
const CHUNK_BYTES = 0x8000;
