/** What findings and notices say about a process of `telltale start` that has exited. */
import type { PartExit, PartName } from '../restarts.ts';

interface PartTexts {
  readonly names: Readonly<Record<PartName, string>>;
  /** Follows "it stopped". */
  readonly describeExit: (exit: PartExit) => string;
  readonly describeFix: (exit: PartExit) => string;
}

export const englishPartTexts: PartTexts = {
  names: {
    ingest: 'the ingest service',
    worker: 'the worker',
    broadcaster: 'the broadcaster',
    api: 'the API',
    jobs: 'the jobs service',
    notifier: 'the notifier',
    services: 'the shared process of the services',
    redis: 'Redis',
    database: 'the embedded database',
    broker: 'the MQTT broker',
    gateway: 'the gateway',
    demo: 'the simulator of the demo',
  },
  describeExit: ({ exit, isDiskFull }) =>
    isDiskFull ? 'because the disk was full' : exit ? `with ${exit}` : 'while starting',
  describeFix: ({ exit, isDiskFull, logPath }) => {
    if (isDiskFull) return 'free disk space; a retention period limits the growth of the database';
    // A killed process logs nothing, and the usual killer is the kernel.
    if (exit === 'SIGKILL')
      return `if nobody killed it, check whether the machine ran out of memory; its log is ${logPath}`;
    if (exit === 'exit code 0') return `find out what asked it to stop, such as a kill command; its log is ${logPath}`;
    return `look for the cause in ${logPath}`;
  },
};

export const spanishPartTexts: PartTexts = {
  names: {
    ingest: 'el servicio ingest',
    worker: 'el worker',
    broadcaster: 'el broadcaster',
    api: 'la API',
    jobs: 'el servicio jobs',
    notifier: 'el notifier',
    services: 'el proceso compartido de los servicios',
    redis: 'Redis',
    database: 'la base de datos integrada',
    broker: 'el broker MQTT',
    gateway: 'la pasarela',
    demo: 'el simulador de la demo',
  },
  describeExit: ({ exit, isDiskFull }) =>
    isDiskFull
      ? 'porque el disco estaba lleno'
      : exit
        ? `con ${exit.replace('exit code', 'el código de salida')}`
        : 'al iniciarse',
  describeFix: ({ exit, isDiskFull, logPath }) => {
    if (isDiskFull) return 'libere espacio en disco; un periodo de retención limita el crecimiento de la base de datos';
    if (exit === 'SIGKILL')
      return `si nadie terminó el proceso, compruebe si el equipo se quedó sin memoria; su registro es ${logPath}`;
    if (exit === 'exit code 0')
      return `averigüe qué le pidió detenerse, como una orden kill; su registro es ${logPath}`;
    return `busque la causa en ${logPath}`;
  },
};
