export { findPlatformPorts, PLATFORM_PORTS } from '../../testbed/stack/local-run.ts';
