import { createOpenApiDocument } from '../../generate/docs/api-document.ts';

/** Built once per process, because that takes a CPU second. */
export const OPENAPI_DOCUMENT = await createOpenApiDocument();
