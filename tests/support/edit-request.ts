import { encodeHead, type Field, type RawRequest } from '../../testbed/protocol/raw-http.ts';

const named = (name: string) => (field: Field) => field[0].toLowerCase() === name.toLowerCase();

export function encodeChunked(request: RawRequest, chunkBytes = 1000): Buffer {
  const head = encodeHead(withField(withoutField(request, 'Content-Length'), 'Transfer-Encoding', 'chunked'));
  const chunks: Uint8Array[] = [head];
  for (let at = 0; at < request.body.length; at += chunkBytes) {
    const chunk = request.body.subarray(at, at + chunkBytes);
    chunks.push(Buffer.from(`${chunk.length.toString(16)}\r\n`), chunk, Buffer.from('\r\n'));
  }
  return Buffer.concat([...chunks, Buffer.from('0\r\n\r\n')]);
}

export function fieldOf(request: RawRequest, name: string): string {
  const field = request.fields.find(named(name));
  if (field === undefined) throw new Error(`the request has no ${name}`);
  return field[1];
}

export function withoutField(request: RawRequest, name: string): RawRequest {
  return { ...request, fields: request.fields.filter((field) => !named(name)(field)) };
}

/** Replaces the field, or adds it. */
export function withField(request: RawRequest, name: string, value: string): RawRequest {
  return withExtraField(withoutField(request, name), name, value);
}

/** Adds the field, also when there is one of that name. */
export function withExtraField(request: RawRequest, name: string, value: string): RawRequest {
  return { ...request, fields: [...request.fields, [name, value]] };
}
