import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  address: 'Address for readings',
  addressDerived: 'Derived from the console’s address. Behind a proxy it may differ: correct it here.',
  addressInvalid: 'Enter an address that starts with http:// or https://, such as http://192.168.1.20:8080.',
  client: 'Example code',
  paste: (folder: string, isLocal: boolean) =>
    `Paste this into a terminal${isLocal ? ' on this computer' : ''}. It saves sensor.py and the device’s key in ${folder}, and sends an example value until you press Ctrl-C.`,
  onePaste: 'Or do it all with one paste, on Linux or macOS',
  download: (file: string) => `Download ${file}`,
  besideScript:
    'and save this script beside it as sensor.py. Run it with python3 sensor.py. It writes the device’s private key to the folder in which you run it.',
  addLibrary:
    'and add it in the Arduino IDE: Sketch → Include Library → Add .ZIP Library. Enter your Wi-Fi name and password, and upload this to an ESP32.',
  pasteCertificate: 'The sketch also needs the certificate of your server’s certificate authority.',
  copyToBoard: 'and copy it to the board. Enter your Wi-Fi name and password, and save this there as main.py.',
  copyCertificate: 'Also copy the certificate of your server’s certificate authority, as ca.pem.',
  loopback: (host: string) =>
    `A board cannot reach ${host}. Enter this computer’s network address above and copy the code, then turn on LAN access. Telltale then restarts, and the token still works.`,
  lanAccess: 'How to turn on LAN access',
  seismicNode: 'For an accelerometer, build the seismic node',
  tryAlert: {
    number:
      'To try an alert, set a limit: after “Alert me when it is above”, enter a number lower than the reading, and keep the delay at 0 s. Set the real limit afterwards.',
    state:
      'To try an alert, set a limit: choose the state that it shows now, and keep the delay at 0 s. Set the real limit afterwards.',
  },
  rejected: (time: string) => `A message was rejected (${time}), so its readings were not stored.`,
  ownCode: {
    title: 'Already have a script or sketch? Put this token in it.',
    steps:
      'Restart a Python script, and it enrols again by itself. An Arduino board that already has a key must also be erased: upload once with Tools → Erase All Flash Before Sketch Upload, then turn that option off.',
    showExample: 'Start again from example code',
    invented:
      'This code sends an invented value into this device’s history and rules, where it can raise a false alert or hide a real fault. Put your sensor’s reading in the script or sketch first. The block for a terminal runs at once, and moves your earlier script aside.',
  },
  addRule: 'Add a rule',
};

const es: typeof en = {
  address: 'Dirección para las lecturas',
  addressDerived: 'Se deduce de la dirección de la consola. Detrás de un proxy puede ser otra: corríjala aquí.',
  addressInvalid: 'Escriba una dirección que empiece por http:// o https://, como http://192.168.1.20:8080.',
  client: 'Código de ejemplo',
  paste: (folder, isLocal) =>
    `Pegue esto en una terminal${isLocal ? ' de este equipo' : ''}. Guarda sensor.py y la clave del dispositivo en ${folder}, y envía un valor de ejemplo hasta que pulse Ctrl-C.`,
  onePaste: 'O hágalo todo pegando un solo bloque, en Linux o macOS',
  download: (file) => `Descargue ${file}`,
  besideScript:
    'y guarde este script en la misma carpeta como sensor.py. Ejecútelo con python3 sensor.py. Escribe la clave privada del dispositivo en la carpeta desde la que lo ejecute.',
  addLibrary:
    'y añádalo en el IDE de Arduino: Sketch → Incluir biblioteca → Añadir biblioteca .ZIP. Escriba el nombre y la contraseña de su wifi, y cargue esto en un ESP32.',
  pasteCertificate: 'El sketch también necesita el certificado de la autoridad de certificación de su servidor.',
  copyToBoard:
    'y cópielo a la placa. Escriba el nombre y la contraseña de su wifi, y guarde esto en ella como main.py.',
  copyCertificate: 'Copie también el certificado de la autoridad de certificación de su servidor, como ca.pem.',
  loopback: (host) =>
    `Una placa no puede conectarse a ${host}. Escriba arriba la dirección de red de este equipo, copie el código y active el acceso por LAN. Telltale se reinicia y el token sigue valiendo.`,
  lanAccess: 'Cómo activar el acceso por LAN',
  seismicNode: 'Para un acelerómetro, construya el nodo sísmico',
  tryAlert: {
    number:
      'Para probar una alerta, fije un límite: tras «Avisarme por encima de», escriba un número menor que la lectura y deje la espera en 0 s. Después, fije el límite real.',
    state:
      'Para probar una alerta, fije un límite: elija el estado que indica ahora y deje la espera en 0 s. Después, fije el límite real.',
  },
  rejected: (time) => `Se rechazó un mensaje (${time}), así que sus lecturas no se guardaron.`,
  ownCode: {
    title: '¿Ya tiene un script o un sketch? Ponga en él este token.',
    steps:
      'Reinicie el script de Python y volverá a darse de alta solo. Una placa Arduino que ya tenga una clave también debe borrarse: cargue una vez con Herramientas → Erase All Flash Before Sketch Upload y desactive después esa opción.',
    showExample: 'Empezar de nuevo con el código de ejemplo',
    invented:
      'Este código envía un valor inventado al historial y a las reglas de este dispositivo, donde puede causar una falsa alerta u ocultar un fallo real. Ponga antes la lectura de su sensor en el script o sketch. El bloque para la terminal se ejecuta de inmediato y aparta su script anterior.',
  },
  addRule: 'Añadir una regla',
};

export const deviceCodeTexts = computed(() => (language.value === 'es' ? es : en));
