// The unsent readings, and their copy in RTC memory, which survives deep sleep and every reset but a power-on.
#ifndef TELLTALE_ARDUINO_BACKLOG_H
#define TELLTALE_ARDUINO_BACKLOG_H

#include <Arduino.h>

#include "telltale/client.h"

namespace telltale_arduino {

// Monotonic time. After restoreBacklog, it continues that of the previous boot.
int64_t nowUs();

void provideQueue(telltale_config &config);
// Copies the name and the unit. Returns 0 or a TELLTALE_ERR code; TELLTALE_ERR_TOO_LARGE means too many names.
int queueReading(telltale_client &client, const String &name, double value, const String &unit, bool isBoolean);
void saveBacklog(const telltale_client &client);
// Call on a client that has just been initialised.
void restoreBacklog(telltale_client &client);

} // namespace telltale_arduino

#endif
