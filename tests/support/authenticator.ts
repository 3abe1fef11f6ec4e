export { Authenticator, CODE_STEP_MS } from '../../testbed/protocol/authenticator.ts';
