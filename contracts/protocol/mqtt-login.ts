/**
 * Returns a device's broker username: its id with colons as `%3A`, because Mosquitto's password file uses the colon as
 * a separator. Device ids contain no percent sign, so usernames are unique.
 */
export function mqttUserName(deviceId: string): string {
  return deviceId.replaceAll(':', '%3A');
}
