import { runMain } from '../../runtime/process/failure.ts';
import { runMeasurement } from '../../testbed/report/run-measurement.ts';
import { parseStressOptions } from './stress-options.ts';

await runMain(() => {
  const { output, run } = parseStressOptions(process.argv);
  return runMeasurement(output, run);
});
