import { createHash } from 'node:crypto';
import type { FastifyReply, FastifyRequest } from 'fastify';

/**
 * `ETag` and `If-Match` (RFC 9110) with the versions that control/ counts: nobody overwrites what somebody else has changed.
 *
 * @param content where it changes without its version, such as by comments: caches tell it by this
 */
export function tellVersion(reply: FastifyReply, version: number, content?: object): void {
  const part =
    content === undefined ? '' : `.${createHash('sha256').update(JSON.stringify(content)).digest('hex').slice(0, 16)}`;
  void reply.header('etag', `"${version}${part}"`);
}

/**
 * Appends a hash of the body to a version tag. A version counts only edits, while a body also holds live state such as presence and
 * keys, so caches must compare the hash. `If-Match` compares only the version.
 */
export function withContentHash(tag: string, body: string): string {
  if (!/^"\d+"$/.test(tag)) return tag;
  return `${tag.slice(0, -1)}.${createHash('sha256').update(body).digest('hex').slice(0, 16)}"`;
}

/** The version that was seen; undefined for whatever it is. A tag that is none of ours matches nothing. */
export function readVersion({ headers }: FastifyRequest): number | undefined {
  const tag = headers['if-match'];
  if (tag === undefined || tag === '*') return undefined;
  const [, version] = /^(?:W\/)?"(\d{1,15})(?:\.[0-9a-f]+)?"$/.exec(tag.trim()) ?? [];
  return version === undefined ? -1 : Number(version);
}
