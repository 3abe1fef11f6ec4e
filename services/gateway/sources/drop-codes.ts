/** Every reason for which the gateway does not store a value, or doubts one, and what follows from it. */

interface DropTraits {
  /** A `warning` is about a value that was stored. `ignored` occurs in normal operation. */
  readonly kind: 'ignored' | 'lost' | 'warning';
  /** The sender can prevent the loss, so a write in line protocol is answered with an error. */
  readonly isSenderFault?: true;
  /** If no field of the message could be read, any of its sensor's metrics may have been lost. */
  readonly hidesFields?: true;
  /** The field is offered for a mapping. */
  readonly isMappable?: true;
  /** The field is listed as not understood. */
  readonly isNotUnderstood?: true;
}

const DROP_CODES = {
  repeat: { kind: 'ignored' },
  retained: { kind: 'ignored' },
  disabled: { kind: 'ignored' },
  not_a_reading: { kind: 'ignored' },
  /** A time, an identifier, a unit or a radio detail. */
  metadata: { kind: 'ignored' },
  /** The mapping says that this text tells nothing about the state. */
  ignored_text: { kind: 'ignored' },
  /** No usable announcement selects the field. */
  unannounced: { kind: 'ignored' },
  /** Another field of the message has the same measurement. */
  duplicate: { kind: 'ignored', isMappable: true },
  /** An attribute of a Home Assistant entity, which is read only if it is mapped. */
  attribute: { kind: 'ignored', isMappable: true },
  /** A text in a field that has never been a metric, such as a firmware version. */
  free_text: { kind: 'ignored', isMappable: true, isNotUnderstood: true },

  too_large: { kind: 'lost', isSenderFault: true, hidesFields: true },
  malformed: { kind: 'lost', isSenderFault: true, hidesFields: true, isNotUnderstood: true },
  not_configured: { kind: 'lost', hidesFields: true },
  unrecognized: { kind: 'lost' },
  discovery_off: { kind: 'lost' },
  not_understood: { kind: 'lost', isNotUnderstood: true },
  unmapped: { kind: 'lost', isMappable: true, isNotUnderstood: true },
  source_error: { kind: 'lost' },
  no_value: { kind: 'lost', isNotUnderstood: true },
  text: { kind: 'lost', isSenderFault: true, isNotUnderstood: true },
  unit: { kind: 'lost', isSenderFault: true, isNotUnderstood: true },
  conflict: { kind: 'lost', isSenderFault: true, isNotUnderstood: true },
  probe_error: { kind: 'lost', isSenderFault: true },
  too_old: { kind: 'lost', isSenderFault: true },
  in_future: { kind: 'lost', isSenderFault: true },
  limit: { kind: 'lost', isSenderFault: true },
  late: { kind: 'lost' },
  calibration: { kind: 'lost' },
  bad_timing: { kind: 'lost' },

  shared_identity: { kind: 'warning' },
  /** A new series differs from an earlier one only by its tags. */
  moved: { kind: 'warning' },
  no_time: { kind: 'warning' },
  /** The unit that the message states is unknown, or a mapping has another. */
  unit_unused: { kind: 'warning' },
} as const satisfies Record<string, DropTraits>;

export type DropCode = keyof typeof DROP_CODES;

export const traitsOf = (code: DropCode): DropTraits => DROP_CODES[code];
