import type { Command } from 'commander';
import { addCommand, addCommandGroup, collectRepeatedOption } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { AdoptOptions, ConfirmedOptions, IgnoreOptions } from './change-gateways.ts';

export function addGatewayAdminCommands(program: Command): void {
  const gateways = addCommandGroup(program, 'gateways', 'gateways, which sign for off-the-shelf sensors');
  const changes = () => import('./change-gateways.ts');
  addCommand(gateways, { usage: 'list', description: 'list gateways', examples: ['gateways list'] }).action(
    async (options: OutputOptions) => (await import('./show-gateways.ts')).runListGateways(options),
  );
  addCommand(gateways, {
    usage: 'show <gateway>',
    description: 'show the sensors that a gateway receives messages from, and the last message of each topic',
    examples: ['gateways show town-hall'],
  }).action(async (id: string, options: OutputOptions) =>
    (await import('./show-gateways.ts')).runShowGateway(id, options),
  );
  addCommand(gateways, {
    usage: 'add <gateway>',
    description: 'add a gateway and print its one-time token',
    examples: ['gateways add town-hall'],
  }).action(async (id: string, options: OutputOptions) => (await changes()).runAddGateway(id, options));
  addCommand(gateways, {
    usage: 'adopt <gateway> <sensor>',
    description:
      'register as a device a sensor that the gateway receives messages from, or change its model or field mapping',
    examples: [
      'gateways adopt town-hall ds18b20-0316a2791cff --name "Vaccine fridge"',
      'gateways adopt town-hall esp32-9c04 --site Garden --field temp=temp:degF',
      'gateways adopt town-hall eui-a84041000181c061 --field TempC_SHT=temperature:Cel',
      'gateways adopt town-hall eui-24e124136b316079 --field "status=water_leak:on=Water Leak,off=Dry,ignore=Battery Report|Test"',
      'gateways adopt town-hall ups-1 --field ups=ups:text',
    ],
  })
    .option('--device <id>', "device id; the sensor's id by default")
    .option('--name <name>', 'display name')
    .option('--site <site>', 'site of the device')
    .option('--lat <degrees>', 'latitude')
    .option('--lon <degrees>', 'longitude')
    .option('--model <model>', 'model of a Raspberry Shake, such as RS4D')
    .option(
      '--field <field=metric[:unit]>',
      'map a decoded field, correct its guessed unit, or rename a metric; repeat it for each. ' +
        'In place of a unit, "text" keeps a text, and "on=…,off=…[,ignore=…]" reads texts as a state',
      collectRepeatedOption,
    )
    .option(
      '--resume',
      'continue the device and history of a revoked gateway or a replaced sensor, or renew refused keys',
    )
    .action(async (id: string, sensor: string, options: AdoptOptions) =>
      (await changes()).runAdoptSensor(id, sensor, options),
    );
  addCommand(gateways, {
    usage: 'adopt-stations <gateway>',
    description: 'adopt all stations that a gateway offers from its SeedLink feeds',
    examples: ['gateways adopt-stations public-feed'],
  }).action(async (id: string, options: OutputOptions) => (await changes()).runAdoptStations(id, options));
  addCommand(gateways, {
    usage: 'ignore <gateway> <sensors...>',
    description: 'stop counting sensors as new that you will not adopt',
    examples: ['gateways ignore town-hall acurite-tower-5021'],
  })
    .option('--undo', 'count them as new again')
    .action(async (id: string, sensors: string[], options: IgnoreOptions) =>
      (await changes()).runIgnoreSensors(id, sensors, options),
    );
  addCommand(gateways, {
    usage: 'trust <gateway>',
    description: "let a gateway's devices vote separately, although its inputs are unauthenticated",
    examples: ['gateways trust town-hall'],
  })
    .option('--yes', 'do not ask for confirmation')
    .action(async (id: string, options: ConfirmedOptions) => (await changes()).runTrustGateway(id, options));
  addCommand(gateways, {
    usage: 'untrust <gateway>',
    description: "count all of a gateway's devices as one vote again",
    examples: ['gateways untrust town-hall'],
  }).action(async (id: string, options: OutputOptions) => (await changes()).runUntrustGateway(id, options));
  addCommand(gateways, {
    usage: 'revoke <gateway>',
    description: 'permanently revoke a gateway and the keys of all its devices',
    examples: ['gateways revoke town-hall'],
  })
    .option('--yes', 'do not ask for confirmation')
    .action(async (id: string, options: ConfirmedOptions) => (await changes()).runRevokeGateway(id, options));
}
