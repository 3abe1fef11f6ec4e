#include "board.h"

#include <Preferences.h>
#include <bootloader_random.h>
#include <esp_netif.h>
#include <esp_random.h>
#include <esp_wifi.h>

#include "backlog.h"
#include "messages.h"

namespace telltale_arduino {
namespace {

const char STORAGE[] = "telltale";
const char IDENTITY_KEY[] = "identity";
const char DEVICE_KEY[] = "device";

Board &boardOf(void *context) { return *static_cast<Board *>(context); }

int64_t monotonicUs(void *) { return nowUs(); }

// Always use the server's clock. The first request of a boot then asks for the time, and has no secret in it.
int64_t unixUs(void *) { return 0; }

// Truly random only while an entropy source is on. Just the key needs that, because signatures follow RFC 6979.
int fillRandom(void *, unsigned char *output, size_t length) {
  esp_fill_random(output, length);
  return 0;
}

bool isWifiOn() {
  wifi_mode_t mode;
  return esp_wifi_get_mode(&mode) == ESP_OK && mode != WIFI_MODE_NULL;
}

int load(void *, uint8_t *record, size_t capacity) {
  Preferences storage;
  if (!storage.begin(STORAGE)) return -1;
  if (!storage.isKey(IDENTITY_KEY)) return 0;
  const size_t length = storage.getBytes(IDENTITY_KEY, record, capacity);
  return length > 0 ? static_cast<int>(length) : -1;
}

// The id goes first, so that an enrolled key is never stored without it.
int save(void *context, const uint8_t *record, size_t length) {
  const String &device = boardOf(context).device;
  Preferences storage;
  const bool isSaved = storage.begin(STORAGE) && storage.putString(DEVICE_KEY, device.c_str()) == device.length() &&
                       storage.putBytes(IDENTITY_KEY, record, length) == length;
  return isSaved ? 0 : -1;
}

// Client has no timeouts for connecting and writing, so those of its implementation apply.
int openStream(void *context, uint32_t) {
  Board &board = boardOf(context);
  board.hasConnected = board.network->connect(board.server.host, board.server.port) > 0;
  return board.hasConnected ? 0 : -1;
}

int writeStream(void *context, const uint8_t *data, size_t length, uint32_t) {
  Board &board = boardOf(context);
  // The readings in this request now have their final times, which a reset must not lose.
  saveBacklog(*board.client);
  return board.network->write(data, length) == length ? 0 : -1;
}

int readStream(void *context, uint8_t *data, size_t capacity, uint32_t timeoutMs) {
  Client &network = *boardOf(context).network;
  const int64_t endUs = nowUs() + timeoutMs * INT64_C(1000);
  while (network.available() <= 0) {
    // The last bytes can arrive between the two calls.
    if (!network.connected() && network.available() <= 0) return 0;
    if (nowUs() >= endUs) return -1;
    delay(1);
  }
  return network.read(data, capacity);
}

void closeStream(void *context) {
  Board &board = boardOf(context);
  // WiFiClientSecure stops itself after an error. In core 2, a second stop closes descriptor 0, which can be a file of
  // the sketch.
  if (board.stopsItself && !board.network->connected()) return;
  board.network->stop();
}

void logMessage(void *, const char *message) { logFromCore(message); }

} // namespace

bool startClient(Board &board, const char *token) {
  // Opening a socket aborts until the network stack runs, and a sketch may start Wi-Fi later or not at all.
  esp_netif_init();

  Preferences storage;
  const bool hasKey = storage.begin(STORAGE) && storage.isKey(IDENTITY_KEY);
  const String owner = hasKey ? storage.getString(DEVICE_KEY) : String();
  storage.end();

  telltale_config config = {board.server.authority, board.device.c_str(), token, nullptr, 0};
  provideQueue(config);
  const telltale_port port = {&board,      monotonicUs, unixUs,      fillRandom, load,    save,      openStream,
                              writeStream, readStream,  closeStream, nullptr,    nullptr, logMessage};
  // The radio is an entropy source. The other one, the ADC's noise, must not be enabled beside it.
  const bool needsEntropy = !hasKey && !isWifiOn();
  if (needsEntropy) bootloader_random_enable();
  const int error = telltale_init(board.client, &config, &port);
  if (needsEntropy) bootloader_random_disable();

  // The client has already logged what is wrong with a configuration.
  if (error != 0 && error != TELLTALE_ERR_CONFIG) logFromCore(telltale_strerror(error));
  if (error != 0) return false;
  if (board.client->identity.api_key[0] == '\0' || owner == board.device) return true;
  logChangedDevice(owner, board.device);
  return false;
}

} // namespace telltale_arduino
