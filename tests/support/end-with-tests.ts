export { killOnExit as endWithTests } from '../../testbed/stack/child.ts';
