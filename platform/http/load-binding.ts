import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type * as Uws from 'uWebSockets.js';

/** Value of TELLTALE_HTTP_SERVER. */
export type HttpServerSetting = 'auto' | 'node';

export interface UwsBinding {
  /** Undefined if node:http serves instead. */
  readonly uws: typeof Uws | undefined;
  /** Names the server and its origin, or the reason for node:http. */
  readonly description: string;
  /** An operator has installed the upstream release, but it cannot be loaded. */
  readonly hasUpstreamFailed?: boolean;
}

const DEPENDENCY = 'uWebSockets.js';
/** Alias under which operators add the upstream release. npm refuses new names with capitals, so nobody can squat it. */
const UPSTREAM_ALIAS = 'uWebSockets.js-upstream';
const UNSUPPORTED_NODE = /supports only Node\.js versions/;
const RUNTIME = `Node ${process.versions.node}, ${process.platform} ${process.arch}`;

const requirePackage = createRequire(import.meta.url);

/**
 * Loads the upstream release if it is installed, and otherwise the copy from npm, which has no binary for Node 26. An upstream release that fails to load
 * falls back to node:http, because whoever installed it wants to avoid the copy.
 */
export function loadUwsBinding(setting: HttpServerSetting): UwsBinding {
  if (setting === 'node') return { uws: undefined, description: 'node:http, selected by TELLTALE_HTTP_SERVER' };
  const name = isInstalled(UPSTREAM_ALIAS) ? UPSTREAM_ALIAS : DEPENDENCY;
  try {
    const uws = requirePackage(name) as typeof Uws;
    const isNative = /\[native code\]/.test(Function.prototype.toString.call(uws.App));
    if (!isNative) throw new Error('it is not the native binding');
    return { uws, description: describePackage(dirname(requirePackage.resolve(name))) };
  } catch (error) {
    const [fault = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
    const isExpected = name === DEPENDENCY && UNSUPPORTED_NODE.test(fault);
    const cause = isExpected ? 'its copy on npm has no binary for this Node, which is normal' : fault;
    return {
      uws: undefined,
      description: `node:http instead of ${name}, which cannot be loaded (${RUNTIME}): ${cause}`,
      hasUpstreamFailed: name === UPSTREAM_ALIAS,
    };
  }
}

function isInstalled(name: string): boolean {
  try {
    requirePackage.resolve(name);
    return true;
  } catch {
    return false;
  }
}

/** Goes by the manifest rather than the folder's name, because the image installs the upstream release over the copy. */
function describePackage(folder: string): string {
  const manifest = readFileSync(join(folder, 'package.json'), 'utf8');
  const { name, version } = JSON.parse(manifest) as { name: string; version: string };
  const where = `in ${folder} (${RUNTIME})`;
  return name === DEPENDENCY
    ? `the upstream release ${version} of uWebSockets.js, ${where}`
    : `a third party's unverified copy of uWebSockets.js, ${name}@${version} from npm, ${where}; it returns HTTP 505 if a request line is split across TCP packets`;
}
