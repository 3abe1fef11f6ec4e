import { KEY_ROTATION_PATH, TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { ENROLMENT_PATH } from '../../../contracts/protocol/possession.ts';
import type { RegistryRequestQueue } from '../registry-requests/registry-request-queue.ts';
import { createRequestStatusResource } from './registry-resources.ts';
import type { ResourceRouter, HttpResource } from './resource.ts';

export interface IngestResources {
  readonly telemetry: HttpResource;
  readonly enrolments: HttpResource;
  readonly keys: HttpResource;
  readonly requests: RegistryRequestQueue;
}

const REQUEST_PATH = /^\/v1\/(enrolments|keys)\/([A-Za-z0-9_-]{22})$/;

export function createResourceRouter({ telemetry, enrolments, keys, requests }: IngestResources): ResourceRouter {
  const fixed = new Map([
    [TELEMETRY_PATH, telemetry],
    [ENROLMENT_PATH, enrolments],
    [KEY_ROTATION_PATH, keys],
  ]);
  return (path) => {
    const resource = fixed.get(path);
    if (resource !== undefined) return resource;
    const [, collection, id] = REQUEST_PATH.exec(path) ?? [];
    if (id === undefined) return undefined;
    return createRequestStatusResource(requests, collection === 'keys' ? 'key' : 'enrolment', id);
  };
}
