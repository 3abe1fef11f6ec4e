/** The commit of each release, oldest first. Everything else refers to a release by its name. */
export const RELEASE_COMMITS = {
  '0.1.0': '3046215',
  '0.2.0': '38b2dba',
  '0.3.0': 'e8c4383c',
  '0.4.0': 'c3a45f01',
  '0.5.0': '8fc7c286',
  '0.6.0': '8f79e626',
  '0.7.0': '91589acb',
  '0.8.0': '1de6c0b0',
} as const;
export type Release = keyof typeof RELEASE_COMMITS;

export const RELEASES = Object.keys(RELEASE_COMMITS) as readonly Release[];

/** The newest release. Benchmarks compare with it, and the tests of deployments and of power cuts upgrade from it. */
export const PREVIOUS_RELEASE: Release = '0.8.0';
