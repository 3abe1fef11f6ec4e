import type { GatewayStatus } from '../../../contracts/protocol/gateway.ts';
import type { DecodeResult, SourceMessage } from '../sources/decoder.ts';

export interface InputMessage extends Omit<SourceMessage, 'at' | 'payload'> {
  readonly payload: Buffer;
  /** The payload is only the start of a message that exceeds the size limit. */
  readonly isTruncated?: boolean;
  /** Identifies an MQTT delivery with QoS 1. */
  readonly receipt?: string | undefined;
  /** Receives what the message became, for an input that replies to its sender. */
  readonly onDecoded?: (result: DecodeResult, isAdopted: (sensor: string) => boolean) => void;
}

/** Returns a function that resolves when the message's readings are safe. It costs an fsync: call it only to acknowledge. */
export type MessageHandler = (message: InputMessage) => () => Promise<unknown>;

export type InputStatus = GatewayStatus['inputs'][number];

/** Whether the input's first attempt to connect is still under way. */
export const isConnecting = ({ connected, error }: InputStatus): boolean => !connected && error === null;

/** Why an input is disconnected, for a text that does not name it otherwise. */
export function describeDisconnection({ kind, address, error }: InputStatus): string {
  if (kind !== 'seedlink') return error ?? 'connecting to the broker';
  return error === null ? 'connecting to the feed' : `SeedLink server ${address}: ${error}`;
}

export interface Input {
  status(): InputStatus;
  close(): Promise<void>;
}
