/** The parts of the baseline. Each has one recording, and one test that compares it. */
export type BaselinePart =
  | 'openapi'
  | 'asyncapi'
  | 'public-names'
  | 'example-settings'
  | 'programs'
  | 'command-results'
  | 'webhooks';

export interface IntendedBreak {
  readonly part: BaselinePart;
  /** Each exactly as the failing test prints it. */
  readonly differences: readonly string[];
  /** The bold words with which its item under "Upgrade steps" in CHANGELOG.md begins. A link counts as its text. */
  readonly step: string;
}

/** Where this version breaks the baseline's documented interface, because users gain from it. */
export const INTENDED_BREAKS: readonly IntendedBreak[] = [
  {
    part: 'public-names',
    differences: [
      'setting TELLTALE_INGEST_WAIT_REPLICAS defaults to 0: removed',
      'setting TELLTALE_WORKER_WAIT_REPLICAS defaults to 0: removed',
    ],
    step: 'Ingest and workers wait for a replica while Redis has one.',
  },
  {
    part: 'public-names',
    differences: ['setting TELLTALE_INGEST_MQTT_GROUP defaults to telltale: removed'],
    step: 'Without `TELLTALE_INGEST_MQTT_GROUP`, ingest subscribes in a secret group',
  },
  {
    part: 'public-names',
    differences: ['Compose service backup runs with the profile backup: removed'],
    step: 'Docker Compose makes daily backups without the profile `backup`.',
  },
  {
    part: 'public-names',
    differences: ['command telltale token --dir defaults to .telltale/tokens: removed'],
    step: '`telltale token` takes its keys from `TELLTALE_DEV_DIR`, if you have set that.',
  },
];
