import { createRequire } from 'node:module';

const requirePackage = createRequire(import.meta.url);

/**
 * Returns a function that loads a package at its first call. The package also stays out of the bundles, whose source V8
 * keeps in memory. Pass the name as a literal, which the image's build checks against the production dependencies.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- only the caller knows the package's type
export function lazyPackage<Package>(name: string): () => Package {
  let loaded: Package | undefined;
  return () => (loaded ??= requirePackage(name) as Package);
}
