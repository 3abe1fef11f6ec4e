import { describeUwsFallback, formatPlatform, loadUwsBinding } from '../../../platform/http/load-binding.ts';
import { ok, type Finding } from './finding.ts';

/** Reports which HTTP and WebSocket server implementation ingest and the broadcaster use. */
export function checkBinding(): readonly Finding[] {
  const fault = describeUwsFallback(loadUwsBinding());
  if (fault !== undefined) return [ok('binding', fault)];
  const limit = 'it returns HTTP 505 if a request line is split across TCP packets';
  return [ok('binding', `uWebSockets.js is the native binding (${formatPlatform()}); ${limit}`)];
}
