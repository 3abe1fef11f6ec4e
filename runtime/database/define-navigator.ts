/**
 * Node 20 has no `navigator`. Without it, pg detects its runtime by constructing a Response, which loads all of `fetch`.
 * Import this before pg; the bundles define it in their banner.
 */
if (!('navigator' in globalThis)) {
  Object.assign(globalThis, { navigator: { userAgent: `Node.js/${process.versions.node}` } });
}
