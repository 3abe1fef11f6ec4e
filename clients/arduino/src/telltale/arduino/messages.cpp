#include "messages.h"

#include <esp_timer.h>

extern "C" {
#include "telltale/core/core.h"
}

#define ERASE_KEY                                                                                                      \
  "To erase the key, upload once with Tools > Erase All Flash Before Sketch Upload, then turn that option off "        \
  "(PlatformIO: pio run -t erase)."
#define ENROL_AGAIN                                                                                                    \
  "Erase the key, and have an unused token in begin(): from Replace hardware, if the device still exists. " ERASE_KEY

namespace telltale_arduino {
namespace {

const int64_t REPEAT_US = 300 * TT_SECOND;
const size_t MAX_LINES = 12;

// The first entry whose text is part of the C client's message applies. Without a fix, the message is not printed.
const struct {
  const char *text;
  const char *fix;
} FIXES[] = {
    // logOutage and logRecovery replace these, because a retry may still succeed.
    {": cannot connect", nullptr},
    {": no reply", nullptr},
    {"malformed reply", nullptr},
    {"using the server's clock", nullptr},
    // The refusal that follows has the fix.
    {"the token is unused", nullptr},
    {"enrolment_token must", "Copy the whole token from the console into begin()."},
    {"device_id must", "Change the id in begin()."},
    {"enrolment-token-invalid", "Create a new token in the console, and put it in begin()."},
    {"device-exists", "Change the id in begin(), or use a token from Replace hardware on that device's page."},
    {"key-exists", ERASE_KEY},
    {"device-disabled", "Enable the device in the console."},
    {"unauthorized", ENROL_AGAIN},
    {"signature-invalid", ENROL_AGAIN},
    {"key-revoked", ENROL_AGAIN},
    {"key-expired", ENROL_AGAIN},
    {"key is corrupt", ENROL_AGAIN},
    {"check the storage", "Choose a partition scheme with NVS, and leave space in Preferences."},
    {"dropping readings of", "Correct the call of add()."},
    {"getting the time", "Check that the URL in begin() is the address for readings, not the console's."},
};

struct {
  uint32_t checksum;
  int64_t expiresUs;
} printed[MAX_LINES];
bool isOutagePrinted;
String lastLine;

} // namespace

bool logLine(const String &line) {
  const uint32_t checksum = tt_crc32(line.c_str(), line.length());
  const int64_t timeUs = esp_timer_get_time();
  auto *oldest = printed;
  for (auto &entry : printed) {
    if (entry.checksum == checksum && entry.expiresUs > timeUs) return false;
    if (entry.expiresUs < oldest->expiresUs) oldest = &entry;
  }
  if (oldest->expiresUs > timeUs) return false;
  *oldest = {checksum, timeUs + REPEAT_US};
  Serial.print("Telltale: ");
  Serial.println(line);
  lastLine = line;
  return true;
}

void logNotStarted() { logLine(lastLine.length() > 0 ? lastLine : String("call begin() before add().")); }

void logFromCore(const char *message) {
  if (strcmp(message, "recovered") == 0) return;
  // The C client also offers an API key, which a sketch cannot set.
  if (strstr(message, "not registered") != nullptr) {
    logLine("not registered. Create a token in the console, and pass it to begin().");
    return;
  }
  for (const auto &entry : FIXES) {
    if (strstr(message, entry.text) == nullptr) continue;
    if (entry.fix != nullptr) logLine(String(message) + ". " + entry.fix);
    return;
  }
  logLine(message);
}

void logInvalidReading(int error, const String &name, const String &unit) {
  String line = "dropping readings of \"" + name + "\": ";
  if (error == TELLTALE_ERR_VALUE) {
    line += "the value is NaN or infinite. Check the sensor and its wiring.";
  } else if (error == TELLTALE_ERR_TOO_LARGE) {
    line += "there is no room for another name until the queue is empty. Use fewer or shorter names.";
  } else {
    line += "the name";
    if (unit.length() > 0) line += " or the unit \"" + unit + "\"";
    line += " is invalid. A name has up to 64 letters, digits and _.- and starts with a letter or digit.";
    if (unit.length() > 0) line += " Use a SenML unit such as Cel or %RH.";
  }
  logLine(line);
}

void logChangedDevice(const String &owner, const String &device) {
  logLine("the stored key belongs to \"" + owner + "\", not \"" + device +
          "\". Restore the id in begin(), or erase the key and use a new token. " ERASE_KEY);
}

void logOutage(const telltale_server &server, bool hasConnected) {
  String line = String(hasConnected ? "no valid reply from " : "cannot connect to ") + server.authority;
  if (hasConnected) {
    line += ". Check that Telltale is running there, and that the port, http or https, and the Client agree.";
  } else {
    line += ". Check the Wi-Fi name and password, the URL, and that Telltale runs and allows LAN access.";
    if (server.tls) line += " Check the certificate in setCACert() too.";
  }
  if (logLine(line + " Readings stay queued.")) isOutagePrinted = true;
}

void logRecovery() {
  if (isOutagePrinted) Serial.println("Telltale: connected; the queue is empty.");
  isOutagePrinted = false;
}

} // namespace telltale_arduino
