import assert from 'node:assert/strict';

/** Calls the REST API of any release over HTTP, and expects success. */
export class ApiClient {
  readonly #url: string;
  readonly #token: string | undefined;

  constructor(url: string, token?: string) {
    this.#url = url;
    this.#token = token;
  }

  withToken(token: string): ApiClient {
    return new ApiClient(this.#url, token);
  }

  async signIn(credentials: object): Promise<ApiClient> {
    return this.withToken((await this.call<{ access_token: string }>('POST', '/sessions', credentials)).access_token);
  }

  signInByLink(link: string): Promise<ApiClient> {
    return this.signIn({ method: 'link', code: /#welcome=(\S+)/.exec(link)?.[1] });
  }

  async call<Reply = Readonly<Record<string, unknown>>>(method: string, path: string, body?: object): Promise<Reply> {
    const response = await fetch(`${this.#url}/v1${path}`, {
      method,
      headers: {
        ...(this.#token !== undefined && { authorization: `Bearer ${this.#token}` }),
        ...(body !== undefined && { 'content-type': 'application/json' }),
      },
      body: body === undefined ? null : JSON.stringify(body),
    });
    const text = await response.text();
    assert.ok(response.ok, `${method} ${path}: ${response.status} ${text}`);
    return JSON.parse(text || 'null') as Reply;
  }
}
