/** Builds the content of a device's enrolment QR code. The device also needs the ingest URL. */
export function enrolmentLink(device: string, token: string): string {
  return `telltale:enrol?device=${encodeURIComponent(device)}&token=${token}`;
}
