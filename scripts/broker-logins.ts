import { requireStoreUrls } from '../cli/stores/find-stores.ts';
import { runMain } from '../platform/lifecycle/run-main.ts';
import { runSidecar } from '../services/broker-logins/sidecar.ts';

await runMain(() => runSidecar(requireStoreUrls));
