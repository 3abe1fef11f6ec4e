import { replaceHardwareSchema } from '../../../contracts/api/replacements.ts';
import { replaceHardware } from '../../../control/fleet/enrolment/replace-hardware.ts';
import { replaceSensor } from '../../../control/fleet/gateways/replace-sensor.ts';
import { newEnrolmentTokenSchema } from '../../../contracts/operations/enrolment.ts';
import { parseInput } from '../../../control/outcome.ts';
import { formatFieldEntry } from '../../../core/health/misreadings.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { parseDurationMs } from '../../options/duration.ts';
import { printConfirmation, printResult, printWarnings, type OutputOptions } from '../../output/print.ts';
import { applyRegistryChange } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { parseFieldOption } from '../gateways/change-gateways.ts';
import { withGatewayStores } from '../gateways/with-gateway-stores.ts';
import { warnOfEndedCalibrations } from './calibrate-device.ts';

export interface ReplaceOptions extends OutputOptions {
  readonly ttl: string;
  readonly sensor?: string;
  readonly gateway?: string;
  readonly model?: string;
  readonly field?: readonly string[];
  readonly without?: readonly string[];
}

const OPTION_NAMES = { ttl_s: '--ttl', fields: '--field' };
const CHOICE_HINT = 'Use --field <field>=<metric>[:<unit>] to map a field, or --without <metric> to leave a value out';

/** Implements `devices replace`. */
export async function replaceDevice(id: string, options: ReplaceOptions): Promise<void> {
  const { sensor, gateway, model, field, without } = options;
  const fields = field && Object.fromEntries(field.map(parseFieldOption));
  const input = unwrapOutcome(
    parseInput(replaceHardwareSchema, { sensor, gateway, model, fields, without }),
    OPTION_NAMES,
  );
  if (sensor === undefined) {
    const token = parseInput(newEnrolmentTokenSchema, { ttl_s: parseDurationMs(options.ttl) / 1000 });
    const { ttl_s: ttlS } = unwrapOutcome(token, OPTION_NAMES);
    const { warnings } = await applyRegistryChange(
      (stores) => replaceHardware(stores, localOperator(), id, ttlS),
      (created) => printResult(options, created, [created.token]),
    );
    printWarnings(warnings);
  } else {
    const written = await withGatewayStores((stores) =>
      replaceSensor(stores, localOperator(), id, { ...input, sensor }),
    );
    if (!written.ok && written.error.code === 'schema-invalid' && written.error.errors === undefined)
      throw new CommandFailure(`${written.error.detail}. ${CHOICE_HINT}`, { code: written.error.code });
    const { result } = unwrapOutcome(written, OPTION_NAMES);
    const entries = Object.entries(result.fields ?? {}).map(([name, target]) => formatFieldEntry(name, target));
    printConfirmation(options, result, [`${id} now has the sensor ${sensor}`, ...entries].join(', '));
    printWarnings(result.warnings);
  }
  await warnOfEndedCalibrations(id);
}
