import { pino } from 'pino';
import { z } from 'zod';
import { serveOpenApi } from '../../services/api/http/api-document.ts';
import { createServer } from '../../services/api/http/create-server.ts';
import { addApiRoutes } from '../../services/api/routes.ts';

const operationSchema = z.looseObject({
  summary: z.string(),
  tags: z.array(z.string()).min(1),
  'x-role': z.string().optional(),
  'x-scope': z.string(),
});
const documentSchema = z.looseObject({ paths: z.record(z.string(), z.record(z.string(), operationSchema)) });

export type OpenApiDocument = z.output<typeof documentSchema>;

/** Stub for all stores: routes do not use them until a request arrives. */
const stub: unknown = new Proxy(() => undefined, {
  get: (_target, name) => (typeof name === 'symbol' || name === 'then' ? undefined : stub),
  apply: () => stub,
});

/** Builds the OpenAPI document served at `/docs/json`, without any store or port. */
export async function createOpenApiDocument(): Promise<OpenApiDocument> {
  const server = createServer(pino({ enabled: false }));
  await serveOpenApi(server);
  await addApiRoutes(server, stub as never);
  await server.ready();
  const document = documentSchema.parse(server.swagger());
  await server.close();
  return document;
}
