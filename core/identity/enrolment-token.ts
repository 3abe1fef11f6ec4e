/** Single-use token for enrolling one device: `te_` plus 256 bits in base64url. Only its hash is stored. */
export type EnrolmentToken = string & { readonly __brand: 'EnrolmentToken' };

const ENROLMENT_TOKEN = /^te_[A-Za-z0-9_-]{43}$/;
const SECRET_BYTES = 32;

export function parseEnrolmentToken(text: string): EnrolmentToken | undefined {
  return ENROLMENT_TOKEN.test(text) ? (text as EnrolmentToken) : undefined;
}

/** @param random returns that many cryptographically secure random bytes */
export function createEnrolmentToken(random: (length: number) => Uint8Array): EnrolmentToken {
  const token = parseEnrolmentToken(`te_${Buffer.from(random(SECRET_BYTES)).toString('base64url')}`);
  if (token === undefined) throw new Error(`${SECRET_BYTES} bytes are 43 base64url characters`);
  return token;
}
