import type { FaultTarget, Supervision } from './child.ts';
import { standBefore, type CutOffServer } from './cut-off-server.ts';

/** The named children of a stack, the proxies between them, and everything else that it must close. */
export class StackParts implements AsyncDisposable {
  readonly folder: string;
  readonly supervision: Supervision;
  readonly proxies = new Map<string, readonly CutOffServer[]>();
  readonly #members = new Map<string, FaultTarget>();
  readonly #resources: AsyncDisposable[] = [];

  constructor(folder: string, supervision: Supervision) {
    this.folder = folder;
    this.supervision = supervision;
  }

  /** Resources are disposed of in reverse order. */
  use<Resource extends AsyncDisposable>(resource: Resource): Resource {
    this.#resources.push(resource);
    return resource;
  }

  /** An earlier member of the same name keeps running until it is stopped or the stack is disposed of. */
  add<Member extends FaultTarget>(name: string, member: Member): Member {
    this.#members.set(name, member);
    return this.use(member);
  }

  member(name: string): FaultTarget {
    const member = this.#members.get(name);
    if (member === undefined) throw new Error(`the stack has no ${name}`);
    return member;
  }

  /** Returns the URL that leads to `url` through a new proxy. */
  async proxy(name: string, url: string): Promise<string> {
    const proxied = await standBefore(url);
    this.proxies.set(name, [this.use(proxied.server)]);
    return proxied.url;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const resource of this.#resources.splice(0).reverse()) await resource[Symbol.asyncDispose]();
  }
}
