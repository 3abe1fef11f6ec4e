import type { HttpRequest } from '../server-types.ts';

export interface RequestHead {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  /** Alternating header names and values, as received. */
  readonly rawHeaders: readonly string[];
}

export class FallbackHttpRequest implements HttpRequest {
  readonly #head: RequestHead;
  readonly #path: string;
  readonly #query: string | undefined;
  /** Path parameters of the matched route. */
  parameters: readonly string[] = [];

  constructor(head: RequestHead) {
    this.#head = head;
    const { url = '' } = head;
    const mark = url.indexOf('?');
    this.#path = mark < 0 ? url : url.slice(0, mark);
    this.#query = mark < 0 ? undefined : url.slice(mark + 1);
  }

  getHeader(lowerCaseName: string): string {
    const { rawHeaders } = this.#head;
    for (let at = 0; at < rawHeaders.length; at += 2) {
      if (rawHeaders[at]?.toLowerCase() === lowerCaseName) return rawHeaders[at + 1] ?? '';
    }
    return '';
  }

  getUrl(): string {
    return this.#path;
  }

  getCaseSensitiveMethod(): string {
    return this.#head.method ?? '';
  }

  getQuery(): string | undefined {
    return this.#query;
  }

  getParameter(index: number): string | undefined {
    return this.parameters[index];
  }

  forEach(callback: (lowerCaseName: string, value: string) => void): void {
    const { rawHeaders } = this.#head;
    for (let at = 0; at < rawHeaders.length; at += 2) {
      callback(rawHeaders[at]?.toLowerCase() ?? '', rawHeaders[at + 1] ?? '');
    }
  }
}
