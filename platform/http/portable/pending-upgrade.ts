/** A WebSocket upgrade request that has not been accepted or rejected yet. */
export class PendingUpgrade {
  readonly accept: (userData: unknown, protocol: string) => void;

  constructor(accept: (userData: unknown, protocol: string) => void) {
    this.accept = accept;
  }
}
