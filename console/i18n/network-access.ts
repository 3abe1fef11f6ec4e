import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  lan: {
    title: 'Use Telltale from other devices',
    closed: 'Phones, sensors and other computers cannot open this console yet.',
    begin: 'Set up LAN access',
    credentialsFirst:
      'First protect your account. You will sign in with a password and a code from an authenticator app.',
    host: 'Address of this machine',
    hostHint: (addresses: readonly string[]) =>
      addresses.length === 0
        ? 'Its name or IPv4 address on your network.'
        : `It now has ${addresses.join(' and ')}. Reserve the address in your router, so that it stays the same.`,
    notOwn: (host: string) => `${host} is not an address of this machine. Check it for a typing mistake.`,
    openEffect:
      'Telltale restarts, and takes no readings and sends no alerts until it is back. It then listens on all of this machine’s networks without encryption, so use this only on a network that you trust.',
    publicAddress: 'This machine also has a public address. Without a firewall, Telltale will be open to the internet.',
    open: 'Open LAN access',
    restarting: 'Telltale is restarting. This page continues by itself if it can still reach Telltale.',
    failed: 'Telltale could not start with this change, and has undone it. Its terminal says why.',
    scan: 'On a phone in the same network, scan the code or enter the address. If nothing opens, check this machine’s firewall.',
    qrCode: 'QR code with the address of the console',
    moved: (host: string) =>
      `${host} is not among this machine’s private addresses now, so other devices may not reach it.`,
    bySetting: (name: string) => `The setting ${name} decides this, so it cannot be changed here.`,
    notSupervised: 'The settings of this installation decide this, so it cannot be changed here.',
    close: 'Close LAN access',
    closeNow: 'Close and restart',
    closeEffect:
      'Telltale restarts, and then serves only this machine. Sensors on your network can no longer send readings, and you can undo this only on this machine.',
    left: 'LAN access is closing. From now on, the console opens only on the machine that runs Telltale.',
    fromPhone: 'To open an alert, the phone must be able to reach Telltale:',
  },
  allowed: {
    title: 'Private servers',
    howToAdd:
      'Webhooks, ntfy and relays reach a server in a private network only if you allow it. When a test is refused, select “Allow this address” under Notifications.',
    onlyBySetting:
      'To let channels reach a private network, name it in the setting TELLTALE_NOTIFIER_ALLOWED_NETWORKS.',
    bySetting: (networks: string) =>
      `The setting TELLTALE_NOTIFIER_ALLOWED_NETWORKS allows ${networks}. While it is set, further addresses can be added only there.`,
    allow: 'Allow this address',
    effect: (server: string) => `Lets every channel reach ${server}. You can undo this under Settings, Setup.`,
    isAllowed: 'Channels may reach this address and port.',
    withdraw: 'Remove',
    withdrawTitle: (server: string) => `Stop allowing ${server}?`,
    withdrawEffect: 'Channels that use this server will deliver no more alerts.',
  },
};

const es: typeof en = {
  lan: {
    title: 'Usar Telltale desde otros dispositivos',
    closed: 'Los teléfonos, los sensores y otros equipos aún no pueden abrir esta consola.',
    begin: 'Configurar el acceso por la red local',
    credentialsFirst:
      'Primero proteja su cuenta. Iniciará sesión con una contraseña y un código de una app de autenticación.',
    host: 'Dirección de este equipo',
    hostHint: (addresses) =>
      addresses.length === 0
        ? 'Su nombre o dirección IPv4 en su red.'
        : `Ahora tiene ${addresses.join(' y ')}. Reserve la dirección en su router para que no cambie.`,
    notOwn: (host) => `${host} no es una dirección de este equipo. Revise si la ha escrito bien.`,
    openEffect:
      'Telltale se reinicia y no recibe lecturas ni envía alertas hasta que vuelve. Después escucha sin cifrado en todas las redes de este equipo, así que úselo solo en una red de confianza.',
    publicAddress:
      'Este equipo también tiene una dirección pública. Sin un cortafuegos, Telltale quedará abierto a internet.',
    open: 'Abrir el acceso por la red local',
    restarting: 'Telltale se está reiniciando. Esta página continúa sola si aún puede conectarse a Telltale.',
    failed: 'Telltale no pudo iniciarse con este cambio y lo ha deshecho. Su terminal indica el motivo.',
    scan: 'En un teléfono de la misma red, escanee el código o escriba la dirección. Si no se abre nada, revise el cortafuegos de este equipo.',
    qrCode: 'Código QR con la dirección de la consola',
    moved: (host) =>
      `${host} no figura ahora entre las direcciones privadas de este equipo, así que puede que otros dispositivos no lo alcancen.`,
    bySetting: (name) => `Lo decide el ajuste ${name}, por lo que no se puede cambiar aquí.`,
    notSupervised: 'Lo deciden los ajustes de esta instalación, por lo que no se puede cambiar aquí.',
    close: 'Cerrar el acceso por la red local',
    closeNow: 'Cerrar y reiniciar',
    closeEffect:
      'Telltale se reinicia y después solo atiende a este equipo. Los sensores de su red ya no podrán enviar lecturas, y solo podrá deshacerlo desde este equipo.',
    left: 'El acceso por la red local se está cerrando. Desde ahora, la consola solo se abre en el equipo que ejecuta Telltale.',
    fromPhone: 'Para abrir una alerta, el teléfono debe poder conectarse a Telltale:',
  },
  allowed: {
    title: 'Servidores privados',
    howToAdd:
      'Los webhooks, ntfy y los relés solo llegan a un servidor de una red privada si usted lo permite. Cuando se rechace una prueba, elija «Permitir esta dirección» en Notificaciones.',
    onlyBySetting:
      'Para que los canales lleguen a una red privada, indíquela en el ajuste TELLTALE_NOTIFIER_ALLOWED_NETWORKS.',
    bySetting: (networks) =>
      `El ajuste TELLTALE_NOTIFIER_ALLOWED_NETWORKS permite ${networks}. Mientras esté definido, solo allí se pueden añadir más direcciones.`,
    allow: 'Permitir esta dirección',
    effect: (server) =>
      `Permite que todos los canales lleguen a ${server}. Puede deshacerlo en Ajustes, Primeros pasos.`,
    isAllowed: 'Los canales pueden llegar a esta dirección y este puerto.',
    withdraw: 'Quitar',
    withdrawTitle: (server) => `¿Dejar de permitir ${server}?`,
    withdrawEffect: 'Los canales que usan este servidor dejarán de entregar alertas.',
  },
};

export const networkTexts = computed(() => ({ en, es })[language.value]);
