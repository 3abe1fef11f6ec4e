import type { z } from 'zod';
import type { Channel } from '../../../contracts/api/notifications.ts';
import type { ShapeOf } from '../../../contracts/operations/channel-types/declaration.ts';
import type { WebhookPresetName } from '../../../contracts/operations/channel-types/webhook.ts';
import type { DeclaredChannel } from '../../../contracts/operations/channels.ts';
import { isProgramPreset, isRelayPreset } from '../../../contracts/operations/siren-channels.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import type { IconName } from '../../components/icon.tsx';
import { addPhoneTexts } from '../../i18n/notifications/add-phone.ts';
import { language, type Language, type Texts } from '../../i18n/texts.ts';
import * as option from './channel-options.ts';

type Translations = Readonly<Record<Language, string>>;
/** A plain string is a name that no language translates, or is translated already. */
export type Text = string | Translations;

export const translate = (text: Text): string => (typeof text === 'string' ? text : text[language.value]);

/** A field's label and looks. Its control, its default and whether it is required follow from its declaration. */
export interface Input extends Translations {
  readonly hint?: Text;
  readonly placeholder?: Text;
  /** The choices of an enum. The empty one stands for null. */
  readonly options?: Readonly<Record<string, Text>>;
  /** Makes it a text area. */
  readonly rows?: number;
  /** Shares a row with its neighbour. */
  readonly isHalf?: true;
  readonly isAdvanced?: true;
}

/** A function gets the settings with the choices made so far, and hides the field by returning undefined. */
export type InputEntry<Shown = Input> =
  | Shown
  | ((settings: Channel['settings'], shared: Texts['channels']) => Shown | undefined);

type Choices<Value> = string extends Value ? unknown : { readonly options: Readonly<Record<Value & string, Text>> };
type InputFor<Value> = [Value] extends [string] ? Input & Choices<Value> : Input;

interface ChannelForm<Fields extends DeclaredChannel['fields']> {
  /** The part before a comma is also the default name of a channel. */
  readonly name: Text;
  readonly about?: Text;
  readonly icon: IconName;
  /** Mirrors `isMachine` of the sender's traits. A webhook's depends on its preset. */
  readonly isMachine: boolean;
  /** Every field of the type, in the order shown. */
  readonly inputs: {
    readonly [Name in keyof Fields]: InputEntry<InputFor<NonNullable<z.output<ShapeOf<Fields>[Name]>>>>;
  };
}

const USER: Input = { en: 'Username', es: 'Usuario', isHalf: true };
const PASSWORD: Input = { en: 'Password', es: 'Contraseña', isHalf: true };
const URL_INPUT: Input = { en: 'URL', es: 'URL', placeholder: 'https://' };
const RECIPIENTS = { en: 'Recipients', es: 'Destinatarios' };
const CA: Input = {
  en: 'Trusted CA certificate (PEM)',
  es: 'Certificado de CA de confianza (PEM)',
  rows: 3,
  isAdvanced: true,
};
const DEFAULT: Text = { en: 'default', es: 'predeterminado' };
const API_URL: Input = { en: 'API base URL', es: 'URL base de la API', placeholder: DEFAULT, isAdvanced: true };
const LIMIT = { placeholder: DEFAULT, isHalf: true, isAdvanced: true } as const;
const PIN: Input = {
  en: 'Pinned certificate (SHA-256 fingerprint, optional)',
  es: 'Certificado fijado (huella SHA-256, opcional)',
  hint: {
    en: 'For a relay that uses https:// with its own certificate. The channel’s error shows the fingerprint.',
    es: 'Para un relé que usa https:// con su propio certificado. El error del canal muestra la huella.',
  },
};

export const LIMIT_INPUTS: Readonly<Record<'concurrency' | 'rate_per_minute', Input>> = {
  concurrency: { ...LIMIT, en: 'Concurrent sends', es: 'Envíos simultáneos' },
  rate_per_minute: { ...LIMIT, en: 'Sends per minute', es: 'Envíos por minuto' },
};

export const PRESET_NAMES = {
  standard: 'Standard Webhooks',
  'home-assistant': 'Home Assistant',
  ntfy: 'ntfy',
  slack: 'Slack',
  discord: 'Discord',
  teams: 'Microsoft Teams',
  apprise: 'Apprise',
  tasmota: { en: 'Tasmota relay (siren)', es: 'Relé Tasmota (sirena)' },
  shelly: { en: 'Shelly relay (siren)', es: 'Relé Shelly (sirena)' },
} as const satisfies Record<WebhookPresetName, Text>;

/** The form of each channel type, in the order in which the console offers them. */
export const CHANNEL_FORMS: { readonly [Type in DeclaredChannel as Type['kind']]: ChannelForm<Type['fields']> } = {
  email: {
    name: { en: 'Email', es: 'Correo electrónico' },
    icon: 'mail',
    isMachine: false,
    inputs: {
      host: { en: 'Server', es: 'Servidor', isHalf: true },
      port: { en: 'Port', es: 'Puerto', isHalf: true },
      security: {
        en: 'Encryption',
        es: 'Cifrado',
        options: {
          starttls: 'STARTTLS',
          tls: { en: 'Implicit TLS', es: 'TLS implícito' },
          none: { en: 'None (trusted network only)', es: 'Ninguno (solo en una red de confianza)' },
        },
      },
      user: USER,
      password: PASSWORD,
      from: { en: 'From address', es: 'Remitente' },
      to: {
        ...RECIPIENTS,
        hint: {
          en: 'Separated by spaces. Leave empty to use the route’s recipients.',
          es: 'Separados por espacios. Si se deja vacío: las personas que indique una ruta.',
        },
      },
      oauth: { en: 'OAuth 2 (Microsoft 365, Google)', es: 'OAuth 2 (Microsoft 365, Google)' },
      ca: CA,
    },
  },
  push: {
    name: { en: 'Web push', es: 'Notificaciones push' },
    icon: 'push',
    isMachine: false,
    inputs: {
      contact: {
        en: 'Contact address for push services',
        es: 'Dirección de contacto para los servicios push',
        placeholder: 'mailto:you@example.org',
      },
    },
  },
  telegram: {
    name: 'Telegram',
    icon: 'send',
    isMachine: false,
    inputs: {
      token: { en: 'Bot token', es: 'Token del bot' },
      to: {
        en: 'Chat IDs',
        es: 'ID de los chats',
        hint: {
          en: 'Separated by spaces, such as -1001234567890 or @mychannel.',
          es: 'Separados por espacios, como -1001234567890 o @micanal.',
        },
      },
      replies: option.TELEGRAM_REPLIES,
      api_url: API_URL,
    },
  },
  pushover: {
    name: 'Pushover',
    icon: 'push',
    isMachine: false,
    inputs: {
      token: { en: 'Application API token', es: 'Token de API de la aplicación' },
      user_key: { en: 'User or group key', es: 'Clave de usuario o de grupo' },
      retry_s: { en: 'Emergency retry interval (s)', es: 'Repetir emergencias cada (s)', isHalf: true },
      expire_s: { en: 'Emergency retry expiry (s)', es: 'Dejar de repetir tras (s)', isHalf: true },
      replies: option.PUSHOVER_REPLIES,
      api_url: API_URL,
    },
  },
  pagerduty: {
    name: 'PagerDuty',
    icon: 'hook',
    isMachine: true,
    inputs: {
      routing_key: { en: 'Integration key (Events API v2)', es: 'Clave de integración (Events API v2)' },
      api_url: API_URL,
    },
  },
  twilio: {
    name: { en: 'Twilio, for SMS or calls', es: 'Twilio, para SMS o llamadas' },
    icon: 'push',
    isMachine: false,
    inputs: {
      account_sid: { en: 'Account SID', es: 'SID de la cuenta' },
      token: { en: 'Auth token', es: 'Token de autenticación' },
      from: { en: 'From number or messaging service SID', es: 'Número remitente o SID del servicio de mensajería' },
      to: {
        ...RECIPIENTS,
        hint: {
          en: 'Separated by spaces, with country code: +525512345678.',
          es: 'Separados por espacios, con código de país: +525512345678.',
        },
      },
      call: option.CALL,
      api_url: API_URL,
    },
  },
  fcm: {
    name: { en: 'Phone app, Firebase Cloud Messaging', es: 'App móvil, Firebase Cloud Messaging' },
    about: {
      en: 'Sends earthquakes and public drills to your own Android or iOS app. A test goes to the topic quake-test, and to the topic for other alerts.',
      es: 'Envía sismos y simulacros públicos a una app propia de Android o iOS. Las pruebas van al tema quake-test y al tema para otras alertas.',
    },
    icon: 'push',
    isMachine: true,
    inputs: {
      service_account: {
        en: 'Service account key (paste the whole JSON file)',
        es: 'Clave de la cuenta de servicio (archivo JSON completo)',
        placeholder: '{ "type": "service_account", …',
        rows: 4,
      },
      android_channel: { en: 'Android notification channel id', es: 'Id del canal de notificaciones de Android' },
      language: {
        en: 'Languages that the app offers',
        es: 'Idiomas que ofrece la app',
        options: { '': { en: 'English and Spanish', es: 'Inglés y español' }, en: 'English', es: 'Español' },
      },
      critical_alerts: {
        en: 'Send critical alerts on iOS (the app needs Apple’s entitlement)',
        es: 'Enviar alertas críticas en iOS (la app necesita la autorización de Apple)',
      },
      graded_loudness: {
        en: 'Send weak warnings gently, and a silent message after the shaking (the app must support this)',
        es: 'Avisar con suavidad de sacudidas débiles, y en silencio cuando terminan (la app debe admitirlo)',
      },
      data_only: {
        en: 'Send only data to Android (the app must show the warning itself)',
        es: 'Enviar solo datos a Android (la app debe mostrar el aviso)',
      },
      clock_time: { en: 'Add the time of day to each warning', es: 'Añadir la hora a cada aviso' },
      alert_topic: {
        en: 'Topic for other alerts',
        es: 'Tema para otras alertas',
        hint: {
          en: 'If empty, only earthquakes are sent. Anybody with the app can join a topic, so a push names no device, place or value.',
          es: 'Si está vacío, solo se envían sismos. Cualquiera con la app puede unirse a un tema, así que el aviso no nombra dispositivos, lugares ni valores.',
        },
      },
      api_url: API_URL,
    },
  },
  mqtt: {
    name: { en: 'MQTT siren, Home Assistant', es: 'Sirena MQTT, Home Assistant' },
    icon: 'hook',
    isMachine: true,
    inputs: {
      url: {
        en: 'Broker URL',
        es: 'URL del bróker',
        placeholder: 'mqtt://192.168.1.10:1883',
        hint: {
          en: 'Use mqtts:// for TLS. The broker must support MQTT 5.',
          es: 'Use mqtts:// para TLS. El bróker debe admitir MQTT 5.',
        },
      },
      user: USER,
      password: PASSWORD,
      topic: {
        en: 'Topic prefix',
        es: 'Prefijo de los temas',
        hint: {
          en: 'Each route publishes ON or OFF to prefix/channel/route/state.',
          es: 'Cada ruta publica ON u OFF en prefijo/canal/ruta/state.',
        },
      },
      discovery_prefix: {
        en: 'Home Assistant discovery prefix',
        es: 'Prefijo de descubrimiento de Home Assistant',
        hint: { en: 'Leave empty to turn discovery off.', es: 'Déjelo vacío para desactivar el descubrimiento.' },
      },
      ca: CA,
    },
  },
  webhook: {
    name: { en: 'Webhook, ntfy, Slack, Discord, Teams, relay', es: 'Webhook, ntfy, Slack, Discord, Teams, relé' },
    icon: 'hook',
    isMachine: false,
    inputs: {
      preset: { en: 'Format', es: 'Formato', options: PRESET_NAMES },
      url: ({ preset }, { relayHint }) => {
        if (isRelayPreset(preset)) return { ...URL_INPUT, placeholder: 'http://', hint: relayHint };
        return preset === 'ntfy' ? { ...URL_INPUT, hint: addPhoneTexts.value.ntfy.terms } : URL_INPUT;
      },
      certificate_sha256: ({ preset, certificate_sha256: pin }) =>
        isRelayPreset(preset) || pin !== undefined ? PIN : undefined,
      token: ({ preset, has_token: hasToken }) =>
        !isRelayPreset(preset) || hasToken === true
          ? { en: 'Bearer token (optional)', es: 'Token Bearer (opcional)' }
          : undefined,
      follows_maintenance: ({ preset = 'standard' }) =>
        isProgramPreset(preset) ? option.FOLLOWS_MAINTENANCE : undefined,
      replies: ({ preset }) => (preset === 'ntfy' ? option.NTFY_REPLIES : undefined),
      dead_man_switch: ({ preset }) =>
        preset === 'ntfy' && hasGlobalRole('admin') ? option.DEAD_MAN_SWITCH : undefined,
      ca: CA,
    },
  },
};
