// What the library prints on Serial: each problem with its cause, and a fix that works in a sketch.
#ifndef TELLTALE_ARDUINO_MESSAGES_H
#define TELLTALE_ARDUINO_MESSAGES_H

#include <Arduino.h>

#include "telltale/client.h"

namespace telltale_arduino {

// Prints the line unless it was printed in the last five minutes. Returns whether it did.
bool logLine(const String &line);
// Repeats why begin failed, for somebody who opens the Serial Monitor later.
void logNotStarted();
void logFromCore(const char *message);
void logInvalidReading(int error, const String &name, const String &unit);
void logChangedDevice(const String &owner, const String &device);
void logOutage(const telltale_server &server, bool hasConnected);
// Prints only if an outage was printed.
void logRecovery();

} // namespace telltale_arduino

#endif
