/** Checked by the compiler only: each `@ts-expect-error` fails the type check if its mistake is accepted. */
import { z } from 'zod';
import { urlOf } from '../../../../console/api/url.ts';
import { declareEndpoints } from '../../../../contracts/api/endpoint.ts';
import { successResult } from '../../../../core/result.ts';
import type { OperationRouter } from '../../../../services/api/http/operation.ts';

declare const operations: OperationRouter;
const { viewer, anyone } = declareEndpoints('Things');
const [params, reply] = [z.object({ id: z.string() }), z.object({ name: z.string() })];
const get = viewer('GET /things/:id', '', { params, query: z.object({ limit: z.coerce.number().optional() }), reply });
const found = () => successResult({ name: '' });

// @ts-expect-error the schema lacks a parameter of the path
viewer('GET /things/:id/parts/:part', '', { params });
// @ts-expect-error an option is misspelt
viewer('GET /things', '', { reply, secrets: true });

operations.bind({ get }, { get: found });
// @ts-expect-error a handler is missing
operations.bind({ get, other: get }, { get: found });
// @ts-expect-error a handler has no endpoint
operations.bind({ get }, { get: found, other: found });
// @ts-expect-error the result does not match the response schema
operations.add(get, () => successResult({ name: 1 }));
// @ts-expect-error the result has no version for the ETag
operations.add(viewer('GET /things', '', { reply, versioned: true }), found);
// @ts-expect-error a public endpoint has no actor
operations.add(anyone('DELETE /things', '', {}), ({ actor }) => successResult(actor));

urlOf(get, { params: { id: '' }, query: { limit: 1 } });
// @ts-expect-error a path parameter is missing
urlOf(get, {});
// @ts-expect-error a query parameter has the wrong type
urlOf(get, { params: { id: '' }, query: { limit: 'all' } });
