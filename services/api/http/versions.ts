import { createHash } from 'node:crypto';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Outcome } from '../../../control/outcome.ts';

/** Sets the `ETag` that a client sends back as `If-Match` (RFC 9110), so that concurrent edits do not overwrite each other. */
export function setVersionEtag(reply: FastifyReply, version: number): void {
  void reply.header('etag', `"${version}"`);
}

export function withVersionEtag<T extends { readonly version: number }>(
  reply: FastifyReply,
  found: Outcome<T>,
): Outcome<T> {
  if (found.ok) setVersionEtag(reply, found.value.version);
  return found;
}

/**
 * Appends a hash of the body to a version tag. A version counts only edits, while a body also holds live state such as presence and
 * keys, so caches must compare the hash. `If-Match` compares only the version.
 */
export function appendBodyHashToEtag(tag: string, body: string): string {
  if (!/^"\d+"$/.test(tag)) return tag;
  return `${tag.slice(0, -1)}.${createHash('sha256').update(body).digest('hex').slice(0, 16)}"`;
}

/** Returns the version in `If-Match`, or undefined if any version is accepted. An unrecognised tag matches nothing. */
export function readIfMatchVersion({ headers }: FastifyRequest): number | undefined {
  const tag = headers['if-match'];
  if (tag === undefined || tag === '*') return undefined;
  const [, version] = /^(?:W\/)?"(\d{1,15})(?:\.[0-9a-f]+)?"$/.exec(tag.trim()) ?? [];
  return version === undefined ? -1 : Number(version);
}
