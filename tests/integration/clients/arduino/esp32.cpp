// An ESP32 on the host. It reports each event as "@name stack argument", and the test answers "time answer".
#include <Arduino.h>

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <sys/random.h>
#include <unistd.h>

extern uint8_t __start_rtc_noinit[];
extern uint8_t __stop_rtc_noinit[];

SerialPort Serial;
WiFiClass WiFi;

namespace {

const int REAL_WAIT_MS = 20000;
const uint8_t UNUSED_STACK = 0xa5;
alignas(4096) uint8_t stack[1 << 20];
uint8_t *stackTop;
uint64_t rtcUs;
uint64_t bootRtcUs;
bool isNetworkStackOn;
bool isWifiOn;
bool isNoiseOn;

size_t rtcSize() {
  return reinterpret_cast<uintptr_t>(__stop_rtc_noinit) - reinterpret_cast<uintptr_t>(__start_rtc_noinit);
}

size_t readFile(const String &path, void *data, size_t capacity) {
  const int file = open(path.c_str(), O_RDONLY);
  if (file < 0) return 0;
  const size_t length = read(file, data, capacity);
  close(file);
  return length;
}

size_t writeFile(const String &path, const void *data, size_t length) {
  const int file = open(path.c_str(), O_WRONLY | O_CREAT, 0600);
  const size_t written = write(file, data, length);
  // O_TRUNC would make ext4 write to the disk each time.
  if (ftruncate(file, written) != 0) abort();
  close(file);
  return written;
}

// Not instrumented, because it reads the unused stack. The test resets the board only while it waits here.
__attribute__((no_sanitize_address)) const char *ask(const char *event, const char *argument = "") {
  static char answer[64];
  const uint8_t *deepest = stackTop - 32768;
  while (*deepest == UNUSED_STACK) deepest++;
  writeFile("rtc", __start_rtc_noinit, rtcSize());
  printf("@%s %d %s\n", event, static_cast<int>(stackTop - deepest), argument);
  fflush(stdout);
  if (fgets(answer, sizeof answer, stdin) == nullptr) _exit(0);
  char *rest;
  rtcUs = strtoull(answer, &rest, 10);
  return rest + 1;
}

bool isAllowed(const char *event, const char *argument = "") { return ask(event, argument)[0] == 'y'; }

int fillRandom(void *, unsigned char *output, size_t length) { return getrandom(output, length, 0) < 0; }

void *runSketch(void *) {
  stackTop = static_cast<uint8_t *>(__builtin_frame_address(0));
  readFile("rtc", __start_rtc_noinit, rtcSize());
  ask("boot");
  bootRtcUs = rtcUs;
  setup();
  for (;;) loop();
}

} // namespace

int main() {
  signal(SIGPIPE, SIG_IGN);
  memset(stack, UNUSED_STACK, sizeof stack);
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  if (pthread_attr_setstack(&attributes, stack, sizeof stack) != 0) abort();
  pthread_t task;
  pthread_create(&task, &attributes, runSketch, nullptr);
  return pthread_join(task, nullptr);
}

const char *setting(const char *name) { return getenv(name); }
float readSensor() { return strtof(ask("sensor"), nullptr); }

extern "C" uint64_t esp_rtc_get_time_us() { return rtcUs; }
int64_t esp_timer_get_time() { return rtcUs - bootRtcUs; }
unsigned long millis() { return static_cast<uint32_t>(esp_timer_get_time() / 1000); }
void delay(unsigned long ms) { ask("delay", String(ms).c_str()); }

void esp_deep_sleep(uint64_t durationUs) {
  ask("sleep", String(durationUs / 1000).c_str());
  _exit(0);
}

// Without an entropy source, the result is so predictable that the C client refuses it as a key.
void esp_fill_random(void *output, size_t length) {
  memset(output, 0x55, length);
  if (isWifiOn || isNoiseOn) fillRandom(nullptr, static_cast<unsigned char *>(output), length);
}

void bootloader_random_enable() {
  if (isWifiOn) abort();
  isNoiseOn = true;
}

void bootloader_random_disable() { isNoiseOn = false; }

int esp_netif_init() {
  isNetworkStackOn = true;
  return ESP_OK;
}

int esp_wifi_get_mode(wifi_mode_t *mode) {
  *mode = isWifiOn ? WIFI_MODE_STA : WIFI_MODE_NULL;
  return ESP_OK;
}

size_t SerialPort::write(uint8_t character) { return putchar(character) != EOF; }

void WiFiClass::begin(const char *, const char *) {
  if (isNoiseOn) abort();
  esp_netif_init();
  isWifiOn = true;
}

bool WiFiClass::isConnected() { return isAllowed("wifi"); }
bool WiFiClass::reconnect() { return isAllowed("reconnect"); }

int WiFiClient::connect(const char *, uint16_t port) {
  // lwIP aborts with "Invalid mbox".
  if (!isNetworkStackOn) abort();
  WiFiClient::stop();
  if (!isWifiOn || !isAllowed("connect")) return 0;
  const sockaddr_in address = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  const int isOn = 1;
  socket.fd = ::socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(socket.fd, IPPROTO_TCP, TCP_NODELAY, &isOn, sizeof isOn);
  if (::connect(socket.fd, reinterpret_cast<const sockaddr *>(&address), sizeof address) != 0) stop();
  return connected();
}

size_t WiFiClient::write(const uint8_t *data, size_t length) {
  if (requestLine[0] == '\0')
    memccpy(requestLine, data, '\r', length < sizeof requestLine ? length : sizeof requestLine - 1);
  return transmit(data, length) == static_cast<int>(length) ? length : 0;
}

// Waits in real time for the server, so that the board's time passes only when the test says so.
int WiFiClient::available() {
  if (unread > 0 || isSilent || !connected()) return unread;
  pollfd readable = {socket.fd, POLLIN, 0};
  if (poll(&readable, 1, REAL_WAIT_MS) == 0) return 0;
  const int length = receive(received, sizeof received);
  if (length <= 0) {
    stop();
    return 0;
  }
  requestLine[strcspn(requestLine, "\r")] = '\0';
  const char answer = requestLine[0] == '\0' ? 'y' : ask("reply", requestLine)[0];
  memset(requestLine, 0, sizeof requestLine);
  if (answer == 'n') stop();
  isSilent = answer == 's';
  unread = answer == 'y' ? length : 0;
  return unread;
}

int WiFiClient::read(uint8_t *data, size_t capacity) {
  const size_t length = unread < capacity ? unread : capacity;
  memcpy(data, received, length);
  unread -= length;
  memmove(received, received + length, unread);
  return length;
}

void WiFiClient::stop() {
  mbedtls_net_free(&socket);
  memset(requestLine, 0, sizeof requestLine);
  unread = 0;
  isSilent = false;
}

// In core 2, a second call closes descriptor 0, whatever file that is. Here it is the line to the test, so the sketch
// ends.
void WiFiClientSecure::stop() {
  if (isStopped) close(0);
  isStopped = true;
  WiFiClient::stop();
}

int WiFiClientSecure::connect(const char *host, uint16_t port) {
  isStopped = false;
  if (!WiFiClient::connect(host, port)) return 0;
  mbedtls_ssl_free(&tls);
  mbedtls_ssl_config_free(&config);
  mbedtls_x509_crt_free(&certificate);
  mbedtls_x509_crt_parse(&certificate, reinterpret_cast<const uint8_t *>(authority), strlen(authority) + 1);
  mbedtls_ssl_config_defaults(&config, MBEDTLS_SSL_IS_CLIENT, MBEDTLS_SSL_TRANSPORT_STREAM, MBEDTLS_SSL_PRESET_DEFAULT);
  mbedtls_ssl_conf_authmode(&config, MBEDTLS_SSL_VERIFY_REQUIRED);
  mbedtls_ssl_conf_ca_chain(&config, &certificate, nullptr);
  mbedtls_ssl_conf_rng(&config, fillRandom, nullptr);
  mbedtls_ssl_setup(&tls, &config);
  mbedtls_ssl_set_hostname(&tls, host);
  mbedtls_ssl_set_bio(&tls, &socket, mbedtls_net_send, mbedtls_net_recv, nullptr);
  if (mbedtls_ssl_handshake(&tls) != 0) stop();
  return connected();
}

bool Preferences::isKey(const char *key) { return access((String("flash/") + key).c_str(), F_OK) == 0; }

size_t Preferences::getBytes(const char *key, void *data, size_t capacity) {
  return readFile(String("flash/") + key, data, capacity);
}

size_t Preferences::putBytes(const char *key, const void *data, size_t length) {
  return writeFile(String("flash/") + key, data, length);
}

String Preferences::getString(const char *key) {
  char text[200] = "";
  getBytes(key, text, sizeof text - 1);
  return text;
}
