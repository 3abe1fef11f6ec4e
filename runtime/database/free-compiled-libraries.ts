/** Only PostGIS, with 17 MB, is larger. */
const MIN_LIBRARY_BYTES = 10_000_000;

/** @types/node does not declare the WebAssembly global. */
declare const WebAssembly: { Module: new (bytes: Uint8Array<ArrayBuffer>) => object };

/**
 * Emscripten keeps the bytes of a library after V8 has made its own copy, and never reads them again. This frees them by
 * detaching their buffer. It affects the whole process, so only the database's own process calls it.
 */
export function freeLibrariesOnceCompiled(): void {
  WebAssembly.Module = new Proxy(WebAssembly.Module, {
    construct: (Module, [bytes]: [Uint8Array<ArrayBuffer>]) => {
      const compiled = new Module(bytes);
      const isLibrary = bytes.length >= MIN_LIBRARY_BYTES && bytes.length === bytes.buffer.byteLength;
      if (isLibrary) structuredClone(undefined, { transfer: [bytes.buffer] });
      return compiled;
    },
  });
}
