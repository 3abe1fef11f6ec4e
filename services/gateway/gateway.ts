import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { GATEWAY_LIMITS, type GatewayStatus } from '../../contracts/protocol/gateway.ts';
import { AdminServer } from '../../platform/http/admin-server.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { createMetricsRegistry } from '../../platform/metrics/registry.ts';
import { VERSION } from '../../platform/version.ts';
import { GatewayClock } from './clock.ts';
import { Adoptions } from './control/adoptions.ts';
import { ApiClient } from './control/api-client.ts';
import { clipMessage } from './control/clip.ts';
import { Inventory } from './control/inventory.ts';
import { NameReporter } from './control/name-reports.ts';
import { PlatformSync } from './control/platform-sync.ts';
import { errorCodeOf, StateFile } from './data-directory.ts';
import type { StationFeed } from './feed/station-feed.ts';
import { BinaryStates, binaryStateSchema } from './forward/binary-states.ts';
import { Forwarder } from './forward/forwarder.ts';
import { Uplink } from './forward/uplink.ts';
import { BrokerInput } from './inputs/broker-input.ts';
import { describeDisconnection, isConnecting, type Input, type InputStatus } from './inputs/input.ts';
import { Receipts } from './inputs/receipts.ts';
import { RetainedCopies, retainedCopiesSchema, type SavedCopies } from './inputs/retained-copies.ts';
import { openUdpInput } from './inputs/udp-input.ts';
import { openWebhookInput } from './inputs/webhook-input.ts';
import { MessageRouter } from './message-router.ts';
import { GatewayMetrics, type GatewayGauges } from './metrics.ts';
import { DiskQueue } from './queue/disk-queue.ts';
import type { GatewaySetup } from './setup.ts';
import type { MessageDecoder } from './sources/decoder.ts';
import { createMessageDecoder } from './sources/message-decoder.ts';
import { queueHistorySchema, StatusReporter } from './status-reporter.ts';

const TICK_MS = 100;
/** The longest that the first status waits for the first connection attempts. */
const FIRST_STATUS_WAIT_MS = 3000;
const TICKS_PER_MAINTENANCE = 10;
const SNAPSHOT_INTERVAL_MS = 5000;
/** The time of the last prompt message changes no revision, but bounds the times of kept ones after a crash. */
const SNAPSHOT_MAX_AGE_MS = 600_000;
const MAX_CLOCK_CORRECTIONS = 100;
const DISCOVERY_NOTE_TTL_S = 600;

const checkpointSchema = z.object({
  receipts: z.array(z.string()),
  binaryStates: z.array(binaryStateSchema),
  clockCorrectionsUs: z.array(z.tuple([z.string(), z.number()])),
  queue: queueHistorySchema,
});
type Checkpoint = z.output<typeof checkpointSchema>;

interface SavedState {
  readonly adoptions: Adoptions;
  readonly checkpointFile: StateFile<Checkpoint>;
  readonly checkpoint: Checkpoint | undefined;
  readonly snapshotFile: StateFile<unknown>;
  readonly snapshot: unknown;
  readonly copiesFile: StateFile<SavedCopies>;
  readonly copies: RetainedCopies;
  readonly damagedFiles: readonly string[];
}

/** Runs until the signal aborts. @throws CredentialRefused when the gateway has been revoked */
export async function runGateway(setup: GatewaySetup, log: Logger, signal: AbortSignal): Promise<void> {
  const damagedFiles: string[] = [];
  const onDamaged = (path: string) => void damagedFiles.push(path);
  const adoptions = new Adoptions(setup.directory);
  await adoptions.load(onDamaged);
  const checkpointFile = new StateFile(setup.directory, 'checkpoint.json', checkpointSchema);
  const snapshotFile = new StateFile(setup.directory, 'sensors.json', z.unknown());
  const [checkpoint, snapshot] = [await checkpointFile.read(onDamaged), await snapshotFile.read(onDamaged)];
  const copiesFile = new StateFile(setup.directory, 'retained.json', retainedCopiesSchema);
  const copies = new RetainedCopies(await copiesFile.read(onDamaged));
  const saved = { adoptions, checkpointFile, checkpoint, snapshotFile, snapshot, copiesFile, copies, damagedFiles };
  await new Gateway(setup, saved, log).run(signal);
}

/** Wires the parts together, and drives their timers. */
class Gateway {
  readonly #setup: GatewaySetup;
  readonly #log: Logger;
  readonly #adoptions: Adoptions;
  readonly #checkpointFile: StateFile<Checkpoint>;
  readonly #snapshotFile: StateFile<unknown>;
  readonly #copiesFile: StateFile<SavedCopies>;
  readonly #copies: RetainedCopies;
  readonly #registry = createMetricsRegistry('gateway');
  readonly #metrics = new GatewayMetrics(this.#registry, () => this.#gauges());
  readonly #receipts = new Receipts();
  readonly #inputs: Input[] = [];
  readonly #clock: GatewayClock;
  readonly #reporter: StatusReporter;
  readonly #binaryStates: BinaryStates;
  readonly #decoder: MessageDecoder;
  readonly #inventory: Inventory;
  readonly #queue: DiskQueue;
  readonly #uplink: Uplink;
  readonly #forwarder: Forwarder;
  readonly #router: MessageRouter;
  readonly #api: ApiClient;
  readonly #sync: PlatformSync;
  #broker: BrokerInput | undefined;
  #feed: StationFeed | undefined;
  #ticks = 0;
  #subscribedRevision = -1;
  #snapshot = { revision: -1, atMs: -Infinity };

  constructor(setup: GatewaySetup, saved: SavedState, log: Logger) {
    const { adoptions, checkpoint } = saved;
    const [metrics, receipts] = [this.#metrics, this.#receipts];
    this.#setup = setup;
    this.#log = log;
    this.#adoptions = adoptions;
    this.#checkpointFile = saved.checkpointFile;
    this.#snapshotFile = saved.snapshotFile;
    this.#copiesFile = saved.copiesFile;
    this.#copies = saved.copies;
    for (const receipt of checkpoint?.receipts ?? []) receipts.add(receipt);
    const clock = (this.#clock = new GatewayClock(checkpoint?.clockCorrectionsUs));
    const reporter = (this.#reporter = new StatusReporter(clock, log, checkpoint?.queue));
    for (const path of saved.damagedFiles) reporter.note(path, `${path} was damaged and is rebuilt. Check the disk.`);
    const binaryStates = (this.#binaryStates = new BinaryStates(checkpoint?.binaryStates));
    const decoder = (this.#decoder = createMessageDecoder(this.#decoderSettings(), saved.snapshot));
    const inventory = (this.#inventory = new Inventory(decoder));
    const queue = (this.#queue = this.#createQueue());
    const saveClock = () => this.#saveCheckpoint();
    const otherUrls = setup.settings.otherIngestUrls;
    const uplink = (this.#uplink = new Uplink({
      ingestUrl: () => setup.ingestUrl(),
      otherUrls,
      clock,
      saveClock,
      log,
    }));
    const forwarder = (this.#forwarder = new Forwarder({
      queue,
      uplink,
      clock,
      binaryStates,
      credentialOf: (device) => adoptions.credentialOf(device),
      isAdopted: (device) => adoptions.mayBeAdopted(device),
      canVote: (metric) => adoptions.canVote(metric),
      isDeleted: (state) => adoptions.isDeleted(state) || adoptions.isOfFormerHardware(state),
      isCatchingUp: () => this.#broker?.isCatchingUp ?? false,
      onSent: (readings) => metrics.sent.inc(readings),
      onDiscard: (reason, readings, message) => {
        metrics.discarded.labels(reason).inc(readings);
        reporter.note(reason, `Discarded readings of ${message}`);
      },
    }));
    this.#router = new MessageRouter({
      decoder,
      clock,
      adoptions,
      inventory,
      forwarder,
      binaryStates,
      queue,
      receipts,
      copies: saved.copies,
      metrics,
    });
    this.#api = new ApiClient(setup.settings, setup.secret);
    const names = new NameReporter(decoder);
    this.#sync = new PlatformSync({
      api: this.#api,
      adoptions,
      log,
      nowUs: () => clock.stampUs(),
      status: () => this.#status(),
      droppedValues: () =>
        inventory
          .droppedValues(adoptions.devices, (metric) => adoptions.isWatched(metric), forwarder.rejectedValues)
          .concat(inventory.discardedSensors(adoptions.devices, clock.nowUs() / 1e6))
          .slice(0, GATEWAY_LIMITS.droppedValues),
      misreadings: () =>
        inventory.misreadings(adoptions.devices, (metric) => adoptions.isWatched(metric), clock.nowUs() / 1e6),
      descriptions: () => inventory.descriptions(adoptions.devices),
      names: () => names.report(adoptions.devices),
      inventory: () => inventory.report(this.#feed?.sensors()),
      addressOf: (sensor) => decoder.device(sensor)?.address,
      onIngestUrl: (url) => setup.saveIngestUrl(url),
      onRulesChanged: (changed) => binaryStates.restateAlarms(changed),
      onAdoptions: (changes) => {
        decoder.configure(this.#decoderSettings());
        forwarder.refreshDevices();
        this.#feed?.update();
        this.#router.followAdoptions(changes);
      },
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const admin = this.#createAdminServer();
    signal.addEventListener('abort', () => this.#api.close());
    try {
      await admin?.listen();
      await this.#recoverQueue();
      await this.#openInputs();
      await this.#openFeed();
      timer = setInterval(() => this.#tick(), TICK_MS);
      this.#tick();
      const inputs = this.#inputStatuses().map(({ kind, address }) => `${kind} ${address}`);
      this.#log.info({ gateway: this.#setup.gateway, data: this.#setup.directory, inputs }, 'ready');
      await this.#awaitFirstAttempts(signal);
      await this.#sync.run(signal);
    } finally {
      clearInterval(timer);
      await Promise.all(this.#inputs.map((input) => input.close()));
      await this.#feed?.close();
      this.#router.flush();
      this.#uplink.close();
      this.#api.close();
      await this.#forwarder.close();
      await this.#queue.close();
      await Promise.all([
        this.#saveCheckpoint().catch(this.#onSaveError),
        this.#saveSnapshot(),
        this.#saveCopies(),
        admin?.close(),
      ]);
    }
  }

  /** Delays the first status report: the platform would show a connection that is still opening as a fault. */
  async #awaitFirstAttempts(signal: AbortSignal): Promise<void> {
    const deadlineMs = performance.now() + FIRST_STATUS_WAIT_MS;
    const isPending = () => this.#uplink.isConnecting || this.#inputStatuses().some(isConnecting);
    while (isPending() && !signal.aborted && performance.now() < deadlineMs) await delay(TICK_MS);
  }

  #createQueue(): DiskQueue {
    return new DiskQueue({
      directory: join(this.#setup.directory, 'queue'),
      maxBytes: this.#maxQueueBytes,
      nowUs: () => this.#clock.nowUs(),
      checkpoint: () => this.#saveCheckpoint(),
      onLoss: (reason, readings) => {
        this.#metrics.discarded.labels(reason).inc(readings);
        this.#reporter.countLoss(readings);
        const fix = reason === 'overflow' ? 'queue is full: raise --queue-mb' : 'disk is full: free some space';
        this.#reporter.note(reason, `The oldest readings were discarded because the ${fix}.`);
      },
      onDamage: (lines) => {
        this.#metrics.damaged.inc(lines);
        const cause = 'One is normal after a power cut; more suggest a failing disk.';
        this.#reporter.note('damage', `Damaged entries in the queue were skipped: ${lines}. ${cause}`);
      },
    });
  }

  #createAdminServer(): AdminServer | undefined {
    const { metricsHost: host, metricsPort: port } = this.#setup.settings;
    if (port === undefined) return undefined;
    const unready = () => {
      const { inputs, ingest_error: error } = this.#status();
      const down = inputs.filter(({ connected }) => !connected);
      return [...(error === null ? [] : [error]), ...down.map(describeDisconnection)];
    };
    return new AdminServer({ host, port, setting: '--metrics-port', registry: this.#registry, unready });
  }

  async #recoverQueue(): Promise<void> {
    for (const { entry } of await this.#forwarder.recover()) {
      if (entry.receipt !== undefined) this.#receipts.add(entry.receipt);
    }
  }

  async #openInputs(): Promise<void> {
    const { settings, clientId } = this.#setup;
    const { listen: host, shakePort, webhookPort, webhookSecret: secret, broker: url } = settings;
    const onMessage = this.#router.handle;
    if (shakePort !== undefined) this.#inputs.push(await openUdpInput(host, shakePort, onMessage));
    if (webhookPort !== undefined && secret !== undefined) {
      this.#inputs.push(await openWebhookInput({ host, port: webhookPort, secret, onMessage }));
    }
    if (url === undefined) return;
    const filtersFile = new StateFile(this.#setup.directory, 'subscriptions.json', z.array(z.string()));
    // Earlier releases saved no filters. The one that does most harm if it stays is the one that matches everything.
    const sessionFilters = new Set((await filtersFile.read(() => undefined)) ?? ['#']);
    let isSaveDue = false;
    this.#broker = new BrokerInput({
      sessionFilters,
      onSessionFilters: () => {
        if (isSaveDue) return;
        isSaveDue = true;
        setImmediate(() => {
          isSaveDue = false;
          filtersFile.write([...sessionFilters]).catch(this.#onSaveError);
        });
      },
      neededTopics: () => this.#decoder.neededTopics(),
      url,
      onMessage,
      ca: settings.brokerCa,
      receipts: this.#receipts,
      copies: this.#copies,
      log: this.#log,
      login: { clientId, user: settings.brokerUser, password: settings.brokerPassword },
      onRedelivery: () => this.#metrics.redeliveries.inc(),
    });
    this.#inputs.push(this.#broker);
  }

  async #openFeed(): Promise<void> {
    if (this.#setup.settings.seedlink === undefined) return;
    // Loaded on demand, so that other gateways stay small.
    const { StationFeed } = await import('./feed/station-feed.ts');
    this.#feed = new StationFeed(this.#setup, {
      clock: this.#clock,
      adoptions: this.#adoptions,
      inventory: this.#inventory,
      forwarder: this.#forwarder,
      metrics: this.#metrics,
      reporter: this.#reporter,
      log: this.#log,
    });
    await this.#feed.open();
  }

  #inputStatuses(): InputStatus[] {
    return [...this.#inputs.map((input) => input.status()), ...(this.#feed?.inputs() ?? [])];
  }

  #tick(): void {
    const { revision } = this.#decoder;
    if (revision !== this.#subscribedRevision) {
      this.#subscribedRevision = revision;
      this.#broker?.setFilters([...this.#decoder.subscriptions(), ...this.#setup.settings.topics]);
    }
    this.#broker?.tick();
    this.#feed?.tick();
    this.#uplink.tick();
    this.#forwarder.tick();
    this.#ticks += 1;
    if (this.#ticks % TICKS_PER_MAINTENANCE !== 0) return;
    this.#queue.maintain();
    void this.#saveCopies();
    const isChanged = this.#decoder.revision !== this.#snapshot.revision;
    const intervalMs = isChanged ? SNAPSHOT_INTERVAL_MS : SNAPSHOT_MAX_AGE_MS;
    if (performance.now() - this.#snapshot.atMs >= intervalMs) void this.#saveSnapshot();
    const { diskError } = this.#queue;
    if (diskError === undefined) return this.#reporter.resolve('disk');
    const effect = 'Live readings are still sent; others wait in memory and in the broker';
    this.#reporter.note('disk', `Cannot write the queue (${diskError}): free space or check the disk. ${effect}.`);
  }

  get #maxQueueBytes(): number {
    return this.#setup.settings.queueMb * 1e6;
  }

  #decoderSettings() {
    const { mappings, discoveryPrefix } = this.#setup.settings;
    return { ...this.#adoptions.decoderSettings(), mappings, discoveryPrefix };
  }

  #saveCheckpoint(): Promise<void> {
    return this.#checkpointFile.write({
      receipts: this.#receipts.list(),
      binaryStates: this.#binaryStates.list(),
      clockCorrectionsUs: [...this.#clock.correctionsUs].slice(-MAX_CLOCK_CORRECTIONS),
      queue: this.#reporter.history,
    });
  }

  async #saveSnapshot(): Promise<void> {
    this.#snapshot = { revision: this.#decoder.revision, atMs: performance.now() };
    await this.#snapshotFile.write(this.#decoder.snapshot()).catch((error: unknown) => {
      this.#snapshot.revision = -1;
      this.#onSaveError(error);
    });
  }

  async #saveCopies(): Promise<void> {
    const copies = this.#copies.takeUnsaved();
    if (copies !== undefined) await this.#copiesFile.write(copies).catch(this.#onSaveError);
  }

  readonly #onSaveError = (error: unknown): void => {
    const text = `Cannot write to ${this.#setup.directory} (${errorCodeOf(error)}): free space or check the disk.`;
    this.#reporter.note('save', text);
  };

  #status(): GatewayStatus {
    const { discoveryNote } = this.#inventory;
    const current = [...this.#sync.keyErrors.slice(0, 2), ...this.#forwarder.deviceErrors.slice(0, 2)];
    current.push(...(this.#feed?.notes() ?? []));
    const inputs = this.#inputStatuses();
    if (inputs.length === 0)
      current.push('No input is set: restart the gateway with --mqtt, --shake-port or --seedlink.');
    if (discoveryNote !== undefined && this.#clock.nowUs() / 1e6 - discoveryNote.atS < DISCOVERY_NOTE_TTL_S) {
      current.push(discoveryNote.text);
    }
    return {
      version: VERSION,
      inputs: inputs.map(({ address, error, ...input }) => ({
        ...input,
        address: clipMessage(address),
        error: error === null ? null : clipMessage(error),
      })),
      queue: this.#reporter.queueStatus(this.#queue, this.#maxQueueBytes),
      ingest_error: this.#uplink.error === undefined ? null : clipMessage(this.#uplink.error),
      notes: this.#reporter.notes(current),
    };
  }

  #gauges(): GatewayGauges {
    const queue = this.#reporter.queueStatus(this.#queue, this.#maxQueueBytes);
    return {
      queueBytes: queue.bytes,
      queueLimitBytes: queue.max_bytes,
      queueReadings: queue.readings,
      backlogS: queue.backlog_hours * 3600,
      capacityS: (queue.capacity_hours ?? NaN) * 3600,
      isDiskFailing: this.#queue.diskError !== undefined,
      isIngestUp: this.#uplink.isUp,
      isApiUp: this.#sync.error === undefined,
      inputsDown: this.#inputStatuses().filter(({ connected }) => !connected).length,
      isCatchingUp: this.#broker?.isCatchingUp ?? false,
      adopted: this.#adoptions.registeredCount,
      clockOffsetS: this.#clock.offsetS,
    };
  }
}
