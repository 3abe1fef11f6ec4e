import { z } from 'zod';
import { compareSchemas, type Direction, type Schema } from './compare-schemas.ts';

const schema = z.custom<Schema>();
const contentSchema = z.record(z.string(), z.object({ schema })).default({});
const operationSchema = z.object({
  security: z.array(z.object({}).loose()).default([]),
  parameters: z
    .array(z.object({ in: z.string(), name: z.string(), required: z.boolean().default(false), schema }))
    .default([]),
  requestBody: z.object({ required: z.boolean().default(false), content: contentSchema }).prefault({}),
  responses: z.record(z.string(), z.object({ content: contentSchema })),
});
const documentSchema = z.object({ paths: z.record(z.string(), z.record(z.string(), operationSchema)) });

type Content = z.output<typeof contentSchema>;
type Operation = z.output<typeof operationSchema>;

/** Lists the changes between two OpenAPI documents that break a client of the first. */
export function compareOpenApi(released: unknown, current: unknown): string[] {
  const { paths } = documentSchema.parse(current);
  return Object.entries(documentSchema.parse(released).paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, old]) => {
      const [route, now] = [`${method.toUpperCase()} ${path}`, paths[path]?.[method]];
      if (now === undefined) return [`${route}: removed`];
      const output = path.startsWith('/v1/alerts') ? 'alert-output' : 'output';
      return [
        ...compareRequests(old, now, route),
        ...Object.entries(old.responses).flatMap(([status, { content }]) => {
          const response = now.responses[status];
          if (response === undefined) return [`${route} ${status}: removed`];
          return compareContent(content, response.content, output, `${route} ${status}`);
        }),
      ];
    }),
  );
}

function compareRequests(old: Operation, now: Operation, route: string): string[] {
  return [
    ...(isPublic(old) && !isPublic(now) ? [`${route}: now requires authentication`] : []),
    ...compareSchemas(parametersOf(old), parametersOf(now), 'input', `${route} parameters`),
    ...(now.requestBody.required && !old.requestBody.required ? [`${route} body: now required`] : []),
    ...compareContent(old.requestBody.content, now.requestBody.content, 'input', `${route} body`),
  ];
}

/** In OpenAPI, an empty security requirement makes authentication optional. */
function isPublic({ security }: Operation): boolean {
  return security.length === 0 || security.some((requirement) => Object.keys(requirement).length === 0);
}

function parametersOf({ parameters }: Operation): Schema {
  const named = parameters.map((parameter) => ({ ...parameter, name: `${parameter.in}.${parameter.name}` }));
  return {
    properties: Object.fromEntries(named.map((parameter) => [parameter.name, parameter.schema])),
    required: named.filter(({ required }) => required).map(({ name }) => name),
  };
}

function compareContent(old: Content, now: Content, direction: Direction, path: string): string[] {
  return Object.entries(old).flatMap(([mediaType, before]) => {
    const after = now[mediaType];
    if (after === undefined) return [`${path}: ${mediaType} removed`];
    return compareSchemas(before.schema, after.schema, direction, path);
  });
}
