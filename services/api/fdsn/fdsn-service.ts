/** The frame of an FDSN web service: routes, parameter parsing, errors and streaming. */
import type { FastifyInstance, FastifyReply } from 'fastify';
import { z } from 'zod';
import { declareEndpoints } from '../../../contracts/api/endpoint.ts';
import type { Actor } from '../../../control/actor.ts';
import { errorOutcome, type Outcome } from '../../../control/outcome.ts';
import { successResult } from '../../../core/result.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { RunningExports } from '../fleet/records/running-exports.ts';
import { streamExport, type ExportParts } from '../fleet/records/stream-export.ts';
import { OperationRouter, type RouterOptions } from '../http/operation.ts';
import { sendErrorsAsText } from './error-text.ts';
import { NODATA_PARAMETER, type ParameterTable } from './parameters.ts';
import { parseBulkRequest, parseQuery, type ParsedRequest } from './parse-request.ts';
import { acceptTokenAsUserName } from './user-name-authentication.ts';
import { renderWadl } from './wadl.ts';

interface FdsnRequest<Table extends ParameterTable> extends ParsedRequest<Table> {
  readonly actor: Actor;
  /** Aborted when the client leaves or the API shuts down. */
  readonly signal: AbortSignal;
}

interface FdsnResponse {
  readonly mediaType: string;
  /** Read as fast as the client receives it. An exception resets the connection. */
  readonly body: ExportParts;
  /** Makes the response a download. Must not contain user text. */
  readonly fileName?: string;
}

export interface FdsnService<Table extends ParameterTable> {
  readonly name: 'dataselect' | 'station' | 'event';
  /** Version of the specification, then of the implementation, such as `1.1.0`. */
  readonly version: string;
  readonly summary: string;
  /** `nodata` is added. With `SELECTION_PARAMETERS`, the service also accepts bulk requests. */
  readonly parameters: Table;
  /** The default format first. */
  readonly mediaTypes: readonly [string, ...string[]];
  /** Returns null if nothing matches. The error `schema-invalid` is sent as 400, and `payload-too-large` as 413. */
  readonly query: (request: FdsnRequest<Table>) => Promise<Outcome<FdsnResponse | null>>;
  /** Constant public XML documents by path, such as `catalogs`. */
  readonly documents?: Readonly<Record<string, string>>;
}

export interface FdsnContext extends RouterOptions {
  readonly server: FastifyInstance;
  readonly running: RunningExports;
  readonly log: Logger;
}

const { viewer, anyone } = declareEndpoints('FDSN web services');

export async function serveFdsnService<Table extends ParameterTable>(
  { server, running, log, ...options }: FdsnContext,
  service: FdsnService<Table>,
): Promise<void> {
  const { name, version, summary, mediaTypes } = service;
  const base = `/fdsnws/${name}/1/` as const;
  const parameters = { ...service.parameters, nodata: NODATA_PARAMETER };
  const acceptsBulk = 'channel' in parameters;
  // Clients that have a user name request waveforms from `queryauth`.
  const queryPaths = name === 'dataselect' ? ['query', 'queryauth'] : ['query'];

  const respond = async (actor: Actor, parsed: Outcome<ParsedRequest<typeof parameters>>, reply: FastifyReply) => {
    if (!parsed.ok) return parsed;
    // Fastify would read the whole stream to answer a HEAD request.
    if (reply.request.method === 'HEAD') return successResult('');
    const signal = await running.admitWhenFree(actor, reply);
    if (!signal.ok) return signal;
    const found = await service.query({ ...(parsed.value as ParsedRequest<Table>), actor, signal: signal.value });
    if (!found.ok) return found;
    if (found.value === null) {
      if (parsed.value.parameters.nodata === '404') return errorOutcome('not-found', 'no data matches the request');
      void reply.status(204);
      return successResult('');
    }
    const { mediaType, body, fileName } = found.value;
    void reply.type(mediaType);
    return successResult(streamExport(body, reply, { ended: signal.value, log, fileName }));
  };

  await server.register((scope, _options, done) => {
    // Clients label a bulk request as text, as a form, or not at all.
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', { parseAs: 'string' }, (_request, body, parsed) => parsed(null, body));
    sendErrorsAsText(scope, base, version);
    const authenticate = acceptTokenAsUserName(scope, options.authenticate);
    const operations = new OperationRouter(scope, { ...options, authenticate });
    const common = { errorType: 'text/plain', reply: z.string(), type: mediaTypes[0] };
    for (const path of queryPaths) {
      const get = viewer(`GET ${base}${path}`, summary, { ...common, query: describeParameters(parameters) });
      operations.add(get, ({ actor, request, reply }) =>
        respond(actor, parseQuery(parameters, new URL(request.url, 'http://api').searchParams), reply),
      );
      if (!acceptsBulk) continue;
      const post = viewer(`POST ${base}${path}`, `${summary}, for lines of NET STA LOC CHA START END`, common);
      operations.add(post, ({ actor, request: { body }, reply }) =>
        respond(actor, parseBulkRequest(parameters, typeof body === 'string' ? body : ''), reply),
      );
    }
    const wadl = renderWadl({ base, queryPaths, parameters, mediaTypes, acceptsBulk });
    for (const [path, text] of Object.entries({ version, 'application.wadl': wadl, ...service.documents })) {
      const type = path === 'version' ? 'text/plain' : 'application/xml';
      const get = anyone(`GET ${base}${path}`, `Get the ${path} of the ${name} service`, { ...common, type });
      operations.add(get, () => successResult(text));
    }
    done();
  });
}

/** Only for the OpenAPI document: `parseQuery` validates. */
function describeParameters(table: ParameterTable) {
  const fields = Object.entries(table).map(([name, { description, expected }]) => [
    name,
    z
      .unknown()
      .optional()
      .meta({ type: 'string', description: `${description}: ${expected}` }),
  ]);
  return z.looseObject(Object.fromEntries(fields) as z.ZodRawShape);
}
