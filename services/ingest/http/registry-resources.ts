import { MAX_REQUEST_BYTES, REQUEST_MEDIA_TYPE } from '../../../contracts/protocol/enrolment.ts';
import { plainTypeOf } from '../../../contracts/protocol/media-type.ts';
import type { RegistryRequestKind } from '../../../contracts/redis/registry-request.ts';
import { accept, reject } from '../../../core/result.ts';
import { rejected } from '../outcome.ts';
import type { EnrolmentHandler } from '../registry-requests/enrolment-handler.ts';
import type { NewKeyHandler } from '../registry-requests/new-key-handler.ts';
import type { RegistryRequests } from '../registry-requests/registry-requests.ts';
import type { RequestHeaders } from '../http-request.ts';
import type { Decide, Resource } from './resource.ts';

/** Where a device asks to be enrolled. */
export function createEnrolmentsResource(handler: EnrolmentHandler): Resource {
  return jsonResource(() => (arrival, content) => handler.handle(arrival, content));
}

/** Where a device asks for a new key. */
export function createKeysResource(handler: NewKeyHandler): Resource {
  return jsonResource((headers) => (arrival, content) => handler.handle(headers, arrival, content));
}

/** What became of one request: for whoever knows its id, which nobody can guess. */
export function createRequestResource(requests: RegistryRequests, kind: RegistryRequestKind, id: string): Resource {
  return {
    method: 'GET',
    maxContentBytes: 0,
    open: () => accept((arrival) => requests.read(kind, id, arrival)),
  };
}

function jsonResource(decide: (headers: RequestHeaders) => Decide): Resource {
  return {
    method: 'POST',
    maxContentBytes: MAX_REQUEST_BYTES,
    open: (headers) =>
      plainTypeOf(headers.contentType) === REQUEST_MEDIA_TYPE
        ? accept(decide(headers))
        : reject(rejected('unsupported-media-type', { detail: `the content type must be ${REQUEST_MEDIA_TYPE}` })),
  };
}
