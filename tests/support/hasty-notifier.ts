/** A notifier process with other pauses, given as JSON in its first argument. */
import { z } from 'zod';
import { runService } from '../../platform/lifecycle/run-service.ts';
import { configuration } from '../../services/notifier/config.ts';
import { startNotifier } from '../../services/notifier/service.ts';

const pausesMs = z.record(z.string(), z.number()).parse(JSON.parse(process.argv[2] ?? '{}'));
await runService({ name: 'notifier', configuration, start: (context) => startNotifier({ ...context, pausesMs }) });
