import type { z } from 'zod';
import { parseJsonWithSchema } from '../../../core/text/parse-json-with.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { explainHttpError, HttpClient, joinUrl, problemOf } from '../http-client.ts';

const REQUEST_TIMEOUT_MS = 20_000;

/** The platform does not accept the token or the gateway's credential. Retrying cannot help. */
export class CredentialRefused extends CommandFailure {}

/** Client of the control protocol in contracts/protocol/gateway.ts. */
export class ApiClient {
  readonly #http = new HttpClient();
  readonly #url: string;
  readonly #secret: string | undefined;

  constructor(url: string, secret?: string) {
    this.#url = url;
    this.#secret = secret;
  }

  /** @throws CommandFailure with the cause and the fix */
  async post<Reply>(path: string, body: unknown, schema: z.ZodType<Reply>): Promise<Reply> {
    const headers = {
      'content-type': 'application/json',
      ...(this.#secret !== undefined && { authorization: `Bearer ${this.#secret}` }),
    };
    const reply = await this.#http
      .request({ url: joinUrl(this.#url, path), headers, body: JSON.stringify(body), timeoutMs: REQUEST_TIMEOUT_MS })
      .catch((error: unknown) => {
        throw new CommandFailure(explainHttpError(this.#url, error));
      });
    const parsed = reply.status < 300 ? parseJsonWithSchema(schema, reply.text) : undefined;
    if (parsed !== undefined) return parsed;
    const problem = problemOf(reply);
    // A proxy's 401 is no revocation.
    if (reply.status === 401 && problem !== undefined) throw new CredentialRefused(problem.detail ?? problem.code);
    if (reply.status >= 500 || (problem !== undefined && reply.status !== 404)) {
      const detail = problem?.detail ?? problem?.code ?? 'check that the platform is running';
      throw new CommandFailure(`${this.#url} responds with status ${reply.status}: ${detail}`);
    }
    throw new CommandFailure(
      `${this.#url} is not a Telltale platform that supports gateways (status ${reply.status}): give the console's address with --url`,
    );
  }

  close(): void {
    this.#http.closeConnections();
  }
}
