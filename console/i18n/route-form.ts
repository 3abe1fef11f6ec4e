import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  edit: 'Edit',
  name: 'Name',
  defaultName: (recipients: string) => `Alerts to ${recipients}`,
  defaultChannelName: (channels: string) => `Alerts by ${channels}`,
  recipients: 'People to notify',
  recipientsPlaceholder: 'Name, role or email address',
  recipientsHint: 'Type an email address to add a colleague.',
  newAccounts: (addresses: string) =>
    `Saving creates a viewer account for: ${addresses}. Check the spelling: whoever gets mail there can set a password and read the console.`,
  rules: 'Only these rules',
  allRules: 'All rules',
  tags: 'Only devices with these tags',
  allDevices: 'All devices',
  tagsHint: 'A route with tags gets no earthquake alerts.',
  withTags: (tags: string) => `about devices tagged ${tags}`,
  byLink: 'Let recipients acknowledge from the email without signing in',
  enable: 'Enable',
  disable: 'Disable',
  link: {
    title: 'Acknowledge the alert',
    text: 'Others will see that you are handling it, and reminders and escalations stop.',
    atDevice: (headline: string, device: string) => `${headline} at ${device}`,
    taken: (name: string) => `${name} has already acknowledged it.`,
    note: 'Note (optional)',
    button: 'Acknowledge',
    done: (headline: string) => `Acknowledged: ${headline}`,
    doneBy: (name: string) => `Recorded as ${name}. You can close this page.`,
    already: (name: string) => `${name} had already acknowledged it. Nothing was changed, and no note was saved.`,
    ended: 'This alert has already ended.',
    invalid: 'This link is no longer valid. Sign in to acknowledge the alert.',
    open: 'Open the alert in the console',
  },
};

const es: typeof en = {
  edit: 'Editar',
  name: 'Nombre',
  defaultName: (recipients) => `Alertas para ${recipients}`,
  defaultChannelName: (channels) => `Alertas por ${channels}`,
  recipients: 'Personas a notificar',
  recipientsPlaceholder: 'Nombre, rol o correo electrónico',
  recipientsHint: 'Escriba una dirección de correo para añadir a un colega.',
  newAccounts: (addresses) =>
    `Al guardar se crea una cuenta de solo lectura para: ${addresses}. Revise cada dirección: quien reciba ese correo puede crear una contraseña y consultar la consola.`,
  rules: 'Solo estas reglas',
  allRules: 'Todas las reglas',
  tags: 'Solo dispositivos con estas etiquetas',
  allDevices: 'Todos los dispositivos',
  tagsHint: 'Una ruta con etiquetas no recibe alertas de terremoto.',
  withTags: (tags) => `sobre dispositivos con la etiqueta ${tags}`,
  byLink: 'Permitir que los destinatarios reconozcan la alerta desde el correo sin iniciar sesión',
  enable: 'Activar',
  disable: 'Desactivar',
  link: {
    title: 'Reconocer la alerta',
    text: 'Los demás verán que usted se ocupa de ella, y se detienen los recordatorios y los escalados.',
    atDevice: (headline, device) => `${headline} en ${device}`,
    taken: (name) => `${name} ya la ha reconocido.`,
    note: 'Nota (opcional)',
    button: 'Reconocer',
    done: (headline) => `Reconocida: ${headline}`,
    doneBy: (name) => `Registrada a nombre de ${name}. Puede cerrar esta página.`,
    already: (name) => `${name} ya la había reconocido. No se cambió nada ni se guardó ninguna nota.`,
    ended: 'Esta alerta ya terminó.',
    invalid: 'Este enlace ya no es válido. Inicie sesión para reconocer la alerta.',
    open: 'Abrir la alerta en la consola',
  },
};

export const routeFormTexts = computed(() => ({ en, es })[language.value]);
