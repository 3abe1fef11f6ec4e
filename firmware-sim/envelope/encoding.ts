/** Signature formats: in HTTP headers (`http-signature`), or in a self-contained message (`jws`, `cose`). */
export const ENVELOPE_ENCODINGS = ['http-signature', 'jws', 'cose'] as const;
export type EnvelopeEncoding = (typeof ENVELOPE_ENCODINGS)[number];
