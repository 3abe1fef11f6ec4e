/** Signature formats: in HTTP headers (`http-signature`), or in a self-contained message (`jws`, `cose`). */
export const ENCODINGS = ['http-signature', 'jws', 'cose'] as const;
export type Encoding = (typeof ENCODINGS)[number];
