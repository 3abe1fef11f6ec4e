export { ApiClient } from '../../../testbed/stack/api-client.ts';
