import type { FastifyReply, FastifyRequest } from 'fastify';

export interface HttpOnlyCookieOptions {
  readonly name: string;
  readonly path: string;
  readonly maxAgeS: number;
  readonly port: number;
  readonly isSecure: boolean;
  /** `Lax` for a cookie that must survive a redirect from another site. */
  readonly sameSite?: 'Strict' | 'Lax';
}

/**
 * An HttpOnly cookie. Browsers send cookies to every port of a host, so the name includes the port to keep two
 * installations on one machine from signing each other out.
 */
export class HttpOnlyCookie {
  readonly name: string;
  readonly #maxAgeS: number;
  readonly #attributes: string;

  constructor({ name, path, maxAgeS, port, isSecure, sameSite = 'Strict' }: HttpOnlyCookieOptions) {
    this.name = `${name}-${port}`;
    this.#maxAgeS = maxAgeS;
    this.#attributes = `Path=${path}; HttpOnly; SameSite=${sameSite}${isSecure ? '; Secure' : ''}`;
  }

  read({ headers }: Pick<FastifyRequest, 'headers'>): string | undefined {
    const pairs = (headers.cookie ?? '').split(';').map((pair) => pair.trim());
    return pairs.find((pair) => pair.startsWith(`${this.name}=`))?.slice(this.name.length + 1);
  }

  /** Tokens contain no characters that need escaping. */
  set(reply: FastifyReply, token: string): void {
    void reply.header('set-cookie', `${this.name}=${token}; Max-Age=${this.#maxAgeS}; ${this.#attributes}`);
  }

  clear(reply: FastifyReply): void {
    void reply.header('set-cookie', `${this.name}=; Max-Age=0; ${this.#attributes}`);
  }
}
