import { z } from 'zod';
import type { Role } from './sessions.ts';

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

export interface AccessPolicy {
  readonly needs: Role;
  /** `global` is enforced before the handler runs. With `zone` and `self`, the operation filters by the actor. */
  readonly scope: 'global' | 'zone' | 'self';
}

/** `gateway`: only a gateway's credential, which has no role. */
export type Access = AccessPolicy | 'public' | 'gateway';

interface EndpointOptions {
  readonly params?: z.ZodType;
  readonly query?: z.ZodType;
  readonly body?: z.ZodType;
  /** Without it, the response is 204 No Content. */
  readonly reply?: z.ZodType;
  /** HTTP status on success; defaults to 200. */
  readonly status?: 201 | 202;
  /** A result that fits this schema is sent with status 200, in place of `reply` with its `status`. */
  readonly otherReply?: z.ZodType;
  /** Media type of a non-JSON text response. */
  readonly type?: string;
  /** Media type of a text that a request can ask for instead of the JSON `reply`. The handler sets the header. */
  readonly alternativeType?: string;
  /** Media type of errors, if a hook rewrites the problem documents as text. */
  readonly errorType?: string;
  readonly maxBodyBytes?: number;
  /** The response contains a secret, and is sent with `Cache-Control: no-store`. */
  readonly secret?: true;
  /** The `version` of the result is sent as the `ETag`. */
  readonly versioned?: true;
  /**
   * For a GET that depends only on the URL and on the caller's role and zones: concurrent requests share one query
   * and one serialisation.
   */
  readonly shared?: true;
  /** Set by `withWarnings`. */
  readonly warns?: true;
  /** Overrides the tag of the table. */
  readonly tag?: string;
  /** Overrides the scope of the table. */
  readonly scope?: AccessPolicy['scope'];
}

interface Route<Who extends Access> {
  readonly method: Method;
  readonly path: string;
  readonly summary: string;
  readonly tag: string;
  readonly access: Who;
}

/** An operation of the REST API. The API's routes, its OpenAPI document and the console's requests derive from it. */
export type Endpoint<Who extends Access = Access> = Route<Who> & EndpointOptions;

export type DeepReadonly<T> = T extends string | number | boolean
  ? T
  : T extends object
    ? { readonly [Key in keyof T]: DeepReadonly<T[Key]> }
    : T;

/** The options of a change that can leave values unwatched. Its warnings follow `Accept-Language`, and the console shows them. */
export const withWarnings = <Shape extends z.ZodRawShape>(reply: z.ZodObject<Shape>) =>
  ({ reply: reply.extend({ warnings: z.array(z.string()).optional() }), warns: true }) as const;

type ParamName<Path> = Path extends `${string}/:${infer Rest}`
  ? Rest extends `${infer Name}/${infer Tail}`
    ? Name | ParamName<`/${Tail}`>
    : Rest
  : never;

/** Rejects unknown options, and a `params` schema that lacks a parameter of the path. */
type Checked<Path, Options> = Record<Exclude<keyof Options, keyof EndpointOptions>, never> &
  ([ParamName<Path>] extends [never]
    ? { readonly params?: never }
    : { readonly params: { readonly shape: Record<ParamName<Path>, z.ZodType> } });

/**
 * Returns the functions that declare the endpoints of a table, each named after who may call the endpoint.
 * @param tag section of the API reference
 */
export function declareEndpoints(tag: string, scope: AccessPolicy['scope'] = 'zone') {
  const declare =
    <const Who extends Access>(accessOf: (scope: AccessPolicy['scope']) => Who) =>
    <Path extends `${Method} /${string}`, const Options extends EndpointOptions>(
      route: Path,
      summary: string,
      options: Options & NoInfer<Checked<Path, Options>>,
    ): Route<Who> & Options => {
      const [method, path] = route.split(' ') as [Method, string];
      return { method, path, summary, tag, access: accessOf(options.scope ?? scope), ...options };
    };
  const role = (needs: Role) => declare((within): AccessPolicy => ({ needs, scope: within }));
  return {
    anyone: declare(() => 'public'),
    gateway: declare(() => 'gateway'),
    viewer: role('viewer'),
    operator: role('operator'),
    admin: role('admin'),
  };
}
