import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  status: {
    ok: 'Operational',
    warning: 'Degraded',
    setup: 'Setup incomplete',
    demo: 'Demo',
    unknown: 'Status unknown',
    problem: 'Needs attention',
  },
  groups: {
    problem: 'Problems',
    unknown: 'Not checked',
    setup: 'Setup steps',
    warning: 'Warnings',
    info: 'Information',
  },
  checked: (time: string) => `, checked ${time} ago`,
  mutedUntil: (time: string) => `It raises no alert until ${time}`,
  fix: 'Fix',
  andMore: (count: number) => ` and ${count} more`,
  more: (count: number) => `${count} more not shown.`,
  links: {
    rule: 'View rule',
    rules: 'View rules',
    channels: 'View notifications',
    devices: 'View devices',
    people: 'View people',
  },
};

const es: typeof en = {
  status: {
    ok: 'Operativo',
    warning: 'Degradado',
    setup: 'Falta configurar',
    demo: 'Demo',
    unknown: 'Estado desconocido',
    problem: 'Requiere atención',
  },
  groups: {
    problem: 'Problemas',
    unknown: 'Sin comprobar',
    setup: 'Pasos de configuración',
    warning: 'Advertencias',
    info: 'Información',
  },
  checked: (time) => `, comprobado hace ${time}`,
  mutedUntil: (time) => `No emite alertas hasta: ${time}`,
  fix: 'Solución',
  andMore: (count) => ` y ${count} más`,
  more: (count) => `${count} más sin mostrar.`,
  links: {
    rule: 'Ver regla',
    rules: 'Ver reglas',
    channels: 'Ver notificaciones',
    devices: 'Ver dispositivos',
    people: 'Ver personas',
  },
};

export const healthTexts = computed(() => ({ en, es })[language.value]);
