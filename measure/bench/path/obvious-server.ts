import { p256 } from '@noble/curves/nist.js';
import { sha256 } from '@noble/hashes/sha2.js';
import Fastify from 'fastify';
import pg from 'pg';
import { z } from 'zod';
import { SENML_JSON } from '../../../contracts/protocol/unverified-envelope.ts';
import { signatureBase, TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { requireEnv } from '../require-setting.ts';

/**
 * Naive baseline for the path bench. It verifies each signature and inserts each reading, with no replay protection,
 * rate limits, rules or rollups.
 */
const database = new pg.Pool({ connectionString: requireEnv('DATABASE_URL') });
await database.query(`CREATE TABLE readings
  (device text, metric text, time timestamptz, value double precision, PRIMARY KEY (device, metric, time))`);

const packSchema = z.array(
  z.object({
    bn: z.string().default(''),
    bt: z.number().default(0),
    n: z.string(),
    t: z.number().default(0),
    v: z.number(),
  }),
);
const headersSchema = z.object({
  'content-type': z.string(),
  'signature-input': z.string().startsWith('sig1='),
  signature: z.string().regex(/^sig1=:.*:$/),
});

const app = Fastify();
app.addContentTypeParser(SENML_JSON, { parseAs: 'buffer' }, (_request, content, done) => done(null, content));
app.post(TELEMETRY_PATH, async (request, reply) => {
  const headers = headersSchema.parse(request.headers);
  const content = z.instanceof(Buffer).parse(request.body);
  const parameters = headers['signature-input'].slice('sig1='.length);
  const device = /keyid="([^/]+)\//.exec(parameters)?.[1];
  const known = await database.query<{ public_key: Buffer }>('SELECT public_key FROM devices WHERE id = $1', [device]);
  const publicKey = known.rows[0]?.public_key;
  const digest = `sha-256=:${Buffer.from(sha256(content)).toString('base64')}:`;
  const signed = Buffer.from(signatureBase(headers['content-type'], digest, parameters));
  const signature = Buffer.from(headers.signature.slice('sig1=:'.length, -1), 'base64');
  if (publicKey === undefined || !p256.verify(signature, signed, publicKey, { lowS: false })) {
    return await reply.code(401).send({ error: 'the signature is wrong' });
  }
  const [first, ...others] = packSchema.parse(JSON.parse(content.toString()));
  if (first === undefined) return await reply.code(400).send({ error: 'the pack is empty' });
  for (const { n, t, v } of [first, ...others]) {
    await database.query('INSERT INTO readings VALUES ($1, $2, to_timestamp($3), $4)', [device, n, first.bt + t, v]);
  }
  return await reply.code(202).send({ accepted: others.length + 1 });
});
await app.listen({ host: '127.0.0.1', port: Number(requireEnv('PORT')) });
