export { eventually } from '../../testbed/eventually.ts';
