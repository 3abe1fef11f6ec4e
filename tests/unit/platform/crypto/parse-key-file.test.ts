import assert from 'node:assert/strict';
import { createPrivateKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import { test } from 'node:test';
import { parsePrivateKeyFile, parsePublicKeyFile } from '../../../../platform/crypto/parse-key-file.ts';

const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
const spki = publicKey.export({ type: 'spki', format: 'der' });
const point = spki.subarray(-65);
const compressed = Buffer.concat([Buffer.of((point[64] ?? 0) % 2 === 0 ? 2 : 3), point.subarray(1, 33)]);
const pem = (label: string, der: Uint8Array): string =>
  `-----BEGIN ${label}-----\n${Buffer.from(der).toString('base64').replace(/.{64}/g, '$&\n')}\n-----END ${label}-----\n`;
const compressedSpki = Buffer.concat([
  Buffer.from('3039301306072a8648ce3d020106082a8648ce3d030107032200', 'hex'),
  compressed,
]);
/** Curve parameters that are written out (RFC 3279 section 2.3.5). */
const explicitSpki = Buffer.concat([
  Buffer.from(
    '3082014b3082010306072a8648ce3d02013081f7020101302c06072a8648ce3d0101022100ffffffff00000001000000000000000000000000ffffffffffffffffffffffff305b0420ffffffff00000001000000000000000000000000fffffffffffffffffffffffc04205ac635d8aa3a93e7b3ebbd55769886bc651d06b0cc53b0f63bce3c3e27d2604b031500c49d360886e704936a6678e1139d26b7819f7e900441046b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c2964fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5022100ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551020101034200',
    'hex',
  ),
  point,
]);
const text = (length: number): Buffer => Buffer.of(0, 0, 0, length);
const sshBlob = Buffer.concat([
  ...[text(19), Buffer.from('ecdsa-sha2-nistp256'), text(8), Buffer.from('nistp256'), text(65)],
  point,
]).toString('base64');
const pkcs8 = privateKey.export({ type: 'pkcs8', format: 'pem' });

test('a public key is read in every form that tools write', () => {
  for (const [form, content] of Object.entries({
    pem: pem('PUBLIC KEY', spki),
    windows: `\ufeff${pem('PUBLIC KEY', spki).replaceAll('\n', '\r\n')}`,
    indented: pem('PUBLIC KEY', spki).replace(/^/gm, '    '),
    utf16: Buffer.from(`\ufeff${pem('PUBLIC KEY', spki)}`, 'utf16le'),
    compressed: pem('PUBLIC KEY', compressedSpki),
    explicit: pem('PUBLIC KEY', explicitSpki),
    der: spki,
    point,
    compressedPoint: compressed,
    jwk: JSON.stringify(publicKey.export({ format: 'jwk' })),
    ssh: `ecdsa-sha2-nistp256 ${sshBlob} ana@laptop\n`,
    private: pkcs8,
  })) {
    const read = parsePublicKeyFile(Buffer.from(content), 'k');
    assert.deepEqual(read.ok ? Buffer.from(read.value) : read.error, point, form);
  }
});

test('a private key is read in the forms that have one', () => {
  for (const content of [
    pkcs8,
    privateKey.export({ type: 'sec1', format: 'pem' }),
    privateKey.export({ type: 'sec1', format: 'der' }),
    privateKey.export({ type: 'pkcs8', format: 'der' }),
    Buffer.from(`\ufeff${pkcs8}`, 'utf16le'),
    JSON.stringify(privateKey.export({ format: 'jwk' })),
  ]) {
    const read = parsePrivateKeyFile(Buffer.from(content), 'k');
    assert.ok(read.ok && read.value.equals(createPrivateKey(pkcs8)));
  }
});

test('another form is named, with the command that makes it readable', () => {
  const encrypted = privateKey.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'p' });
  const ofRsa: KeyObject = generateKeyPairSync('rsa', { modulusLength: 2048 }).publicKey;
  for (const [content, why] of [
    [encrypted, /^is an encrypted private key; its public key: openssl pkey -in k -pubout -out public\.pem$/],
    [pem('OPENSSH PRIVATE KEY', spki), /^is a private key of OpenSSH; .*ssh-keygen -e -m PKCS8 -f k > public\.pem$/],
    [pem('CERTIFICATE REQUEST', spki), /openssl req -in k -noout -pubkey -out public\.pem$/],
    [pem('PUBLIC KEY', spki).slice(0, 90), /^has a damaged PUBLIC KEY: copy the whole file/],
    [ofRsa.export({ type: 'spki', format: 'pem' }), /^has a key of rsa, and not of P-256; a new one: openssl genpkey/],
    ['ssh-ed25519 AAAAC3Nz ana', /^has a key of ssh-ed25519, and not of P-256/],
    ['hello', /^has no key that can be read; PEM is what openssl pkey -in k -pubout -out public\.pem writes$/],
  ] as const) {
    const read = parsePublicKeyFile(Buffer.from(content), 'k');
    assert.match(read.ok ? 'it was read' : read.error, why);
  }
  for (const [content, why] of [
    [encrypted, /^is encrypted; without its passphrase: openssl pkey -in k -out key\.pem$/],
    [pem('PUBLIC KEY', spki), /^contains only a public key, but the private key is needed$/],
    [pem('OPENSSH PRIVATE KEY', spki), /ssh-keygen -p -m PEM -f k$/],
  ] as const) {
    const read = parsePrivateKeyFile(Buffer.from(content), 'k');
    assert.match(read.ok ? 'it was read' : read.error, why);
  }
});
