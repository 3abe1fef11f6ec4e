import type { PublicDrillPlan } from '../../contracts/api/drills.ts';
import { newPublicDrillSchema } from '../../contracts/operations/drills.ts';
import { planPublicDrill } from '../../control/notifications/drills/public-drill-plan.ts';
import { endPublicDrill, startPublicDrill } from '../../control/notifications/drills/public-drill.ts';
import { parseInput } from '../../control/outcome.ts';
import { localOperator } from '../operator.ts';
import { confirmOrThrow } from '../options/confirm.ts';
import { printConfirmation, printNotice, printResult, type OutputOptions } from '../output/print.ts';
import { unwrapOutcome } from '../unwrap-outcome.ts';
import { requireRedisUrl } from '../stores/find-stores.ts';
import { withDatabaseAndRequiredRedis, withRedis } from '../stores/with-stores.ts';

export interface StartPublicDrillOptions extends OutputOptions {
  readonly place?: string;
  readonly atNight: boolean;
  readonly dryRun: boolean;
  readonly yes: boolean;
}

export async function runStartPublicDrill(options: StartPublicDrillOptions): Promise<void> {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const input = { place: options.place, at_night: options.atNight, time_zone: timeZone };
  const drill = unwrapOutcome(parseInput(newPublicDrillSchema, input));
  await withDatabaseAndRequiredRedis(async (stores) => {
    const plan = unwrapOutcome(await planPublicDrill(stores, localOperator(), drill.place));
    if (options.dryRun) return printResult(options, plan, describePlan(plan));
    if (options.json !== true || !options.yes) for (const line of describePlan(plan)) printNotice(line);
    if (!options.yes) await confirmOrThrow('Start the public drill?', 'no drill was started');
    const started = unwrapOutcome(await startPublicDrill(stores, localOperator(), drill));
    printConfirmation(options, started, `The drill has started as alert ${started.id}. It ends by itself.`);
  });
}

export async function runEndPublicDrill(options: OutputOptions): Promise<void> {
  unwrapOutcome(await withRedis(await requireRedisUrl(), (redis) => endPublicDrill({ redis }, localOperator())));
  printConfirmation(options, { state: 'cancelled' }, 'The drill has ended.');
}

const describePlan = (plan: PublicDrillPlan): readonly string[] => [
  `A drill with strong shaking in ${plan.place ?? 'the centre of the network'} reaches:`,
  `  public page: ${plan.page ? 'yes' : 'no, it is off'}`,
  `  push subscribers: up to ${plan.push_subscribers}`,
  `  email subscribers who opted in: up to ${plan.email_subscribers}`,
  ...plan.routes.map(({ name, channels }) => `  route ${name}: ${channels.map((each) => each.name).join(', ')}`),
  ...(plan.routes.length === 0 ? ['  routes: none'] : []),
];
