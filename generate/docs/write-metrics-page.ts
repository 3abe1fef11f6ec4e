import { writeFileSync } from 'node:fs';
import { renderMetricsReferencePage } from './metrics-page.ts';

/** Regenerates docs/metrics.md; a test fails if it is out of date. */
writeFileSync('docs/metrics.md', renderMetricsReferencePage());
