import { globals } from './globals.ts';

/** A minimal typed event emitter. */
export class Listeners<Events extends object> {
  readonly #byType = new Map<keyof Events, Set<(event: never) => void>>();

  /** Returns a function that removes the listener. */
  add<Type extends keyof Events>(type: Type, listener: (event: Events[Type]) => void): () => void {
    const listeners = this.#byType.get(type) ?? new Set();
    this.#byType.set(type, listeners.add(listener));
    return () => listeners.delete(listener);
  }

  /** An exception in one listener does not stop the others; it is reported as an uncaught error. */
  emit<Type extends keyof Events>(type: Type, event: Events[Type]): void {
    for (const listener of [...(this.#byType.get(type) ?? [])]) {
      try {
        listener(event as never);
      } catch (error) {
        if (globals.reportError === undefined) globals.console.error(error);
        else globals.reportError(error);
      }
    }
  }
}
