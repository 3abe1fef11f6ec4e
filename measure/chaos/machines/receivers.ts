import { z } from 'zod';
import { SERVICES } from '../../../contracts/services.ts';
import { AlertListener } from '../../../runtime/terminal/alert-listener.ts';
import { WebhookReceiver } from '../../stress/webhook-receiver.ts';
import { TOWN_ADDRESS } from './machine.ts';
import { TOWN_SPACING_DEG } from './town.ts';

const SIREN_PORT = 8000;
export const SIREN_URL = `http://${TOWN_ADDRESS}:${SIREN_PORT}/siren`;

const postSchema = z.object({
  data: z.object({
    alert: z.object({
      id: z.string(),
      version: z.int(),
      began_at: z.string(),
      device: z.object({ id: z.string() }).nullable(),
      position: z.object({ coordinates: z.array(z.number()) }).nullable(),
    }),
  }),
});

export const earthquakeAt = (lon = NaN): string => `earthquake ${Math.round(lon / TOWN_SPACING_DEG)}`;
export const crossingOf = (device: string, timeMs: number): string => `${device} ${Math.floor(timeMs)}`;

/** What one receiver has heard of each event. */
export class Heard {
  /** By event, when its first message arrived. */
  readonly firstMs = new Map<string, number>();
  /** Messages that a receiver cannot tell from a new one: a second alert for an event, or a version under a new id. */
  readonly doubled: string[] = [];
  /** Messages that came again under the same id. */
  repeated = 0;
  readonly #alerts = new Map<string, string>();
  readonly #messages = new Map<string, string>();

  add(event: string, alert: string, version: number, messageId: string): void {
    if (!this.firstMs.has(event)) this.firstMs.set(event, Date.now());
    const earlier = this.#messages.get(`${alert} ${version}`);
    if (earlier === messageId) this.repeated += 1;
    else if (earlier !== undefined || (this.#alerts.get(event) ?? alert) !== alert) this.doubled.push(event);
    this.#alerts.set(event, alert);
    this.#messages.set(`${alert} ${version}`, messageId);
  }
}

/** A webhook receiver (the siren) and three WebSocket clients (pages), each connected first to a different machine. */
export class Receivers implements AsyncDisposable {
  readonly siren = new Heard();
  readonly pages: Heard[] = [];
  readonly #listeners: AlertListener[] = [];
  readonly #server = new WebhookReceiver((messageId, body) => {
    const { id, version, device, position, began_at: began } = postSchema.parse(JSON.parse(body)).data.alert;
    const event = device ? crossingOf(device.id, Date.parse(began)) : earthquakeAt(position?.coordinates[0]);
    this.siren.add(event, id, version, messageId);
  });

  async start(addresses: readonly string[]): Promise<void> {
    await this.#server.start(SIREN_PORT, TOWN_ADDRESS);
    const urls = addresses.map((address) => `ws://${address}:${SERVICES.broadcaster.port}/ws/alerts`);
    for (const first of urls.keys()) {
      const page = new Heard();
      const listener = new AlertListener([...urls.slice(first), ...urls.slice(0, first)], (alert) => {
        if (alert.kind !== 'raised') return;
        const isEarthquake = alert.rule_kind === 'quorum';
        const event = isEarthquake ? earthquakeAt(alert.position?.lon) : crossingOf(alert.subject, alert.at_us / 1000);
        page.add(event, alert.alert_id, alert.version, alert.alert_id);
      });
      this.pages.push(page);
      this.#listeners.push(listener);
      await listener.open();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const listener of this.#listeners) await listener[Symbol.asyncDispose]();
    await this.#server[Symbol.asyncDispose]();
  }
}
