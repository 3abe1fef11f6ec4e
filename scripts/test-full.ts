import { runMain } from '../runtime/process/failure.ts';
import { runSuite } from './test/run-suite.ts';

await runMain(() => runSuite('full', process.argv.slice(2)));
