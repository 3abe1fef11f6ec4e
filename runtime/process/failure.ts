export { CommandFailure } from '../../platform/lifecycle/command-failure.ts';
export { runMain } from '../../platform/lifecycle/run-main.ts';
