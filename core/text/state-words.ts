/** Words for on/off metrics that name a state, such as `running`, shared by the console and messages for people. */

/** By the metric's last word: the state when the value is true, and when it is false. */
const en = {
  running: ['running', 'not running'],
  online: ['online', 'offline'],
  connected: ['connected', 'disconnected'],
  occupied: ['occupied', 'unoccupied'],
  enabled: ['enabled', 'disabled'],
  active: ['active', 'inactive'],
  available: ['available', 'unavailable'],
  ready: ['ready', 'not ready'],
  powered: ['powered', 'without power'],
  charging: ['charging', 'not charging'],
  ok: ['OK', 'not OK'],
} as const;

type State = keyof typeof en;
export type StateWords = Readonly<Record<State, readonly [whenTrue: string, whenFalse: string]>>;

const es: StateWords = {
  running: ['en marcha', 'parado'],
  online: ['en línea', 'sin conexión'],
  connected: ['conectado', 'desconectado'],
  occupied: ['ocupado', 'libre'],
  enabled: ['habilitado', 'deshabilitado'],
  active: ['activo', 'inactivo'],
  available: ['disponible', 'no disponible'],
  ready: ['listo', 'no listo'],
  powered: ['con corriente', 'sin corriente'],
  charging: ['cargando', 'sin cargar'],
  ok: ['en buen estado', 'en mal estado'],
};

export const STATE_WORDS: Readonly<Record<'en' | 'es', StateWords>> = { en, es };

const isState = (word: string): word is State => Object.hasOwn(en, word);

interface WordedState {
  /** Such as `not running`. */
  readonly state: string;
  /** What is in that state, such as `pump` for `pump_running`; empty if the metric does not say. */
  readonly thing: string;
}

/** Undefined unless the metric's name ends in a state. A negated name would read backwards. */
export function wordState(value: boolean, metric: string, words: StateWords): WordedState | undefined {
  const parts = metric.toLowerCase().split(/[_.-]/);
  const last = parts.pop() ?? '';
  if (!isState(last) || parts.includes('no') || parts.includes('not')) return undefined;
  return { state: words[last][value ? 0 : 1], thing: parts.filter((part) => part !== 'is').join('_') };
}
