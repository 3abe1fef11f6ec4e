export { CutOffServer, standBefore } from '../../testbed/stack/cut-off-server.ts';
