/** Services that read stored readings. */
const READERS = ['worker', 'api', 'jobs', 'notifier'];
/** Remove in 0.8.0: release 0.6.0 neither packs nor archives while a reader's connection lacks this suffix. */
const READER_SUFFIX = '+packed+minutes';

/** The name that `CLIENT LIST` shows. `requireStoppedServices` finds running services by its prefix. */
export const connectionNameOf = (name: string): string =>
  `telltale-${name}${READERS.includes(name) ? READER_SUFFIX : ''}`;
