import { runMain } from '../runtime/process/failure.ts';
import { runSuite } from './test/run-suite.ts';

await runMain(() => runSuite('gate', process.argv.slice(2)));
