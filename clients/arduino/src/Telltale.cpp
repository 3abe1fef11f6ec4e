// Decides when the C client runs. There is no background task, because a Client is not thread-safe.
#include "Telltale.h"

#include <float.h>

#include "telltale/arduino/backlog.h"
#include "telltale/arduino/board.h"
#include "telltale/arduino/messages.h"

using namespace telltale_arduino;

namespace {

const int64_t MS = 1000;
// Wi-Fi takes a few seconds to connect, and the first reading should not wait for the second.
const int64_t START_UP_US = 10000 * MS;
// Long enough for one retry on a connection that the server has closed.
const int64_t ADD_PATIENCE_US = 300 * MS;
const int64_t ADD_LIMIT_US = 10000 * MS;
// After a failure, `add` stays off the network for this multiple of the time that it lost.
const int64_t PAUSE_FACTOR = 9;
const int64_t MAX_PAUSE_US = 300000 * MS;
const int FLOAT_DIGITS = 9;

telltale_client client;
Board board;
String enrolmentToken;
bool isStarted;
int64_t startUpEndUs;
int64_t pauseEndUs;
uint64_t droppedAtFlush;

telltale_status readStatus() {
  telltale_status status;
  telltale_get_status(&client, &status);
  return status;
}

uint64_t countDropped() { return readStatus().rejected_readings + readStatus().overflowed_readings; }

// Waits for retries until `retryEndUs`, and starts no request after `endUs`. Returns false if the server is failing.
bool send(int64_t retryEndUs, int64_t endUs) {
  while (readStatus().queued_readings > 0) {
    const uint32_t waitMs = telltale_poll(&client);
    saveBacklog(client);
    const telltale_status status = readStatus();
    if (status.queued_readings == 0) break;
    if (status.phase == TELLTALE_NEEDS_OPERATOR || status.phase == TELLTALE_NEEDS_CREDENTIALS) return false;
    if (waitMs == 0 && nowUs() >= endUs) return true;
    if (waitMs > 0 && nowUs() + waitMs * MS >= retryEndUs) {
      if (status.last_status == 0) logOutage(board.server, board.hasConnected);
      return false;
    }
    delay(waitMs);
  }
  logRecovery();
  return true;
}

bool refuse(const String &message) {
  logLine(message);
  return false;
}

} // namespace

bool Telltale::begin(const String &url, const String &device, const String &token) {
  telltale_free(&client);
  isStarted = false;
  if (url.length() == 0 || telltale_parse_server(url.c_str(), &board.server) != 0) {
    return refuse("the URL \"" + url + "\" is invalid. Write it as http://host:port or https://host, without a path.");
  }
  if (board.server.tls && security == Security::Plain) {
    return refuse("an https URL needs a WiFiClientSecure. See the example SecureThermometer.");
  }
  if (!board.server.tls && security == Security::Tls) {
    return refuse("an http URL needs a WiFiClient, not a WiFiClientSecure. Change the client or the URL.");
  }
  board.network = &network;
  board.stopsItself = security == Security::Tls;
  board.client = &client;
  board.device = device;
  enrolmentToken = token;
  if (!startClient(board, enrolmentToken.c_str())) return false;
  restoreBacklog(client);
  startUpEndUs = nowUs() + START_UP_US;
  pauseEndUs = 0;
  droppedAtFlush = countDropped();
  isStarted = true;
  return true;
}

// Returns the shortest decimal that identifies the float, so that 21.3f is not sent as 21.2999992.
double Telltale::toDecimal(float value) {
  char text[24];
  for (int digits = FLT_DIG; digits <= FLOAT_DIGITS; digits++) {
    snprintf(text, sizeof text, "%.*g", digits, value);
    const double decimal = strtod(text, nullptr);
    if (static_cast<float>(decimal) == value) return decimal;
  }
  return value;
}

bool Telltale::addReading(const String &name, double value, const String &unit, bool isBoolean) {
  if (!isStarted) {
    logNotStarted();
    return false;
  }
  const int error = queueReading(client, name, value, unit, isBoolean);
  if (error != 0) logInvalidReading(error, name, unit);
  const int64_t startUs = nowUs();
  if (startUs >= pauseEndUs) {
    const int64_t retryEndUs = startUs + ADD_PATIENCE_US > startUpEndUs ? startUs + ADD_PATIENCE_US : startUpEndUs;
    if (!send(retryEndUs, startUs + ADD_LIMIT_US)) {
      // Waiting for Wi-Fi at start-up says nothing about the cost of the next attempt.
      const int64_t lostUs = nowUs() - (startUs > startUpEndUs ? startUs : startUpEndUs);
      pauseEndUs = nowUs() + (lostUs * PAUSE_FACTOR < MAX_PAUSE_US ? lostUs * PAUSE_FACTOR : MAX_PAUSE_US);
    }
  }
  return error == 0;
}

bool Telltale::flush(uint32_t timeoutMs) {
  if (!isStarted) return false;
  const int64_t endUs = nowUs() + timeoutMs * MS;
  if (send(endUs, endUs)) pauseEndUs = 0;
  const bool hasDropped = countDropped() != droppedAtFlush;
  droppedAtFlush = countDropped();
  return readStatus().queued_readings == 0 && !hasDropped;
}
