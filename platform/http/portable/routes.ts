import type { HttpHandler } from '../server-types.ts';

interface Route {
  /** Undefined matches every method. */
  readonly method: string | undefined;
  readonly segments: readonly string[];
  readonly handler: HttpHandler;
}

export interface HttpRouteMatch {
  readonly handler: HttpHandler;
  readonly parameters: readonly string[];
}

/** Sort key for route precedence: method-specific routes first, then per segment literal, `:parameter`, `*`. */
function rankOf({ method, segments }: Route): string {
  const kinds = segments.map((segment) => (segment === '*' ? 'c' : segment.startsWith(':') ? 'b' : 'a'));
  return `${method === undefined ? 'b' : 'a'}${kinds.join('')}`;
}

export class HttpRouter {
  #routes: readonly Route[] = [];

  add(method: string | undefined, pattern: string, handler: HttpHandler): void {
    const route = { method, segments: pattern.split('/').slice(1), handler };
    this.#routes = [...this.#routes, route].sort((one, other) => (rankOf(one) < rankOf(other) ? -1 : 1));
  }

  find(method: string, path: string): HttpRouteMatch | undefined {
    const segments = path.split('/').slice(1);
    for (const route of this.#routes) {
      if (route.method !== undefined && route.method !== method) continue;
      const parameters = match(route.segments, segments);
      if (parameters !== undefined) return { handler: route.handler, parameters };
    }
    return undefined;
  }
}

function match(pattern: readonly string[], segments: readonly string[]): readonly string[] | undefined {
  const parameters: string[] = [];
  for (const [index, expected] of pattern.entries()) {
    if (expected === '*') return parameters;
    const segment = segments[index];
    if (segment === undefined) return undefined;
    if (expected.startsWith(':')) parameters.push(segment);
    else if (expected !== segment) return undefined;
  }
  return pattern.length === segments.length ? parameters : undefined;
}
