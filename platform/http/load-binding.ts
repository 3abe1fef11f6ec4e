import { createRequire } from 'node:module';
import type * as Uws from 'uWebSockets.js';
import type { Logger } from '../log/logger.ts';

/** The native uWebSockets.js binding, or the reason why it could not be loaded. */
export type UwsBinding = { readonly uws: typeof Uws } | { readonly uws: undefined; readonly fault: string };

/**
 * Loads the binding with `require`, because in Node 20 an error in an imported CommonJS module ends the process even if
 * caught. The package name must stay a literal, so that the image build can trace the dependency.
 */
export function loadUwsBinding(): UwsBinding {
  try {
    const uws = createRequire(import.meta.url)('uWebSockets.js') as typeof Uws;
    const isNative = /\[native code\]/.test(Function.prototype.toString.call(uws.App));
    return isNative ? { uws } : { uws: undefined, fault: 'it is not the native binding' };
  } catch (error) {
    const [first = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
    return { uws: undefined, fault: first };
  }
}

/** Logs a notice if node:http is used as the fallback. */
export function logUwsFallback(log: Logger): void {
  const fault = describeUwsFallback(loadUwsBinding());
  if (fault !== undefined) log.info(fault);
}

/** Explains the fallback to node:http; undefined if the native binding loaded. */
export function describeUwsFallback(binding: UwsBinding): string | undefined {
  if (binding.uws !== undefined) return undefined;
  return `using node:http instead of uWebSockets.js, which cannot be loaded (${describeNodeRuntime()}): ${binding.fault}`;
}

/** Names the Node version, OS and architecture, which determine the binding to install. */
export function describeNodeRuntime(): string {
  return `Node ${process.versions.node}, ${process.platform} ${process.arch}`;
}
