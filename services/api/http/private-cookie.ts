import type { FastifyReply, FastifyRequest } from 'fastify';

export interface PrivateCookieOptions {
  readonly name: string;
  /** What it is sent to, with all that lies below. */
  readonly path: string;
  readonly goodForS: number;
  readonly port: number;
  readonly isSecure: boolean;
  /** `Lax` for a cookie that must survive a redirect from another site. */
  readonly sameSite?: 'Strict' | 'Lax';
}

/**
 * A token of a browser, which scripts cannot read. Browsers send cookies of one port to all ports of a host: the port is in the name,
 * so that two platforms on one machine do not sign each other out.
 */
export class PrivateCookie {
  readonly name: string;
  readonly #goodForS: number;
  readonly #attributes: string;

  constructor({ name, path, goodForS, port, isSecure, sameSite = 'Strict' }: PrivateCookieOptions) {
    this.name = `${name}-${port}`;
    this.#goodForS = goodForS;
    this.#attributes = `Path=${path}; HttpOnly; SameSite=${sameSite}${isSecure ? '; Secure' : ''}`;
  }

  read({ headers }: Pick<FastifyRequest, 'headers'>): string | undefined {
    const pairs = (headers.cookie ?? '').split(';').map((pair) => pair.trim());
    return pairs.find((pair) => pair.startsWith(`${this.name}=`))?.slice(this.name.length + 1);
  }

  /** Tokens have no character that would have to be escaped. */
  set(reply: FastifyReply, token: string): void {
    void reply.header('set-cookie', `${this.name}=${token}; Max-Age=${this.#goodForS}; ${this.#attributes}`);
  }

  clear(reply: FastifyReply): void {
    void reply.header('set-cookie', `${this.name}=; Max-Age=0; ${this.#attributes}`);
  }
}
