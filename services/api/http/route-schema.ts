import type { FastifySchema } from 'fastify';
import { z } from 'zod';
import type { Endpoint } from '../../../contracts/api/endpoint.ts';
import { apiProblemSchema } from '../../../contracts/api/problems.ts';
import { toOpenApiAccessFields } from './route-access-policy.ts';

const ERROR_RESPONSE = {
  description: 'Error, as problem details (RFC 9457)',
  content: { 'application/problem+json': { schema: apiProblemSchema } },
};

export const successStatusOf = ({ reply, status }: Endpoint): number => (reply === undefined ? 204 : (status ?? 200));

function successSchemaOf({ reply: schema = z.null(), type, alternativeType }: Endpoint): object {
  if (alternativeType !== undefined)
    return { content: { 'application/json': { schema }, [alternativeType]: { schema: z.string() } } };
  return type === undefined ? schema : { content: { [type]: { schema } } };
}

/** The schema by which Fastify validates and serialises an endpoint, and describes it in the OpenAPI document. */
export function toRouteSchema(endpoint: Endpoint): FastifySchema {
  const { summary, tag, access, params, query, body, errorType } = endpoint;
  return {
    summary,
    tags: [tag],
    ...toOpenApiAccessFields(access),
    ...(params !== undefined && { params }),
    ...(query !== undefined && { querystring: query }),
    ...(body !== undefined && { body }),
    response: {
      [successStatusOf(endpoint)]: successSchemaOf(endpoint),
      ...(endpoint.otherReply !== undefined && { 200: endpoint.otherReply }),
      default:
        errorType === undefined
          ? ERROR_RESPONSE
          : { description: 'Error', content: { [errorType]: { schema: z.string() } } },
    },
  };
}
