// Serial, Wi-Fi and Preferences, with the signatures of the ESP32 core, on Arduino's real base classes.
#ifndef PERIPHERALS_H
#define PERIPHERALS_H

#include <Client.h>
#include <mbedtls/net_sockets.h>
#include <mbedtls/ssl.h>

#include "esp32.h"

struct SerialPort : Print {
  void begin(unsigned long) {}
  size_t write(uint8_t character) override;
};
extern SerialPort Serial;

struct WiFiClass {
  void begin(const char *name, const char *password);
  bool isConnected();
  bool reconnect();
};
extern WiFiClass WiFi;

// Connects to loopback only, whatever the host is.
class WiFiClient : public Client {
public:
  int connect(IPAddress, uint16_t) override { return 0; }
  int connect(const char *host, uint16_t port) override;
  size_t write(uint8_t data) override { return write(&data, 1); }
  size_t write(const uint8_t *data, size_t length) override;
  int available() override;
  int read() override { return -1; }
  int read(uint8_t *data, size_t capacity) override;
  int peek() override { return -1; }
  void flush() override {}
  void stop() override;
  uint8_t connected() override { return socket.fd >= 0; }
  operator bool() override { return connected(); }
  int fd() const { return socket.fd; }

protected:
  virtual int transmit(const uint8_t *data, size_t length) { return mbedtls_net_send(&socket, data, length); }
  virtual int receive(uint8_t *data, size_t capacity) { return mbedtls_net_recv(&socket, data, capacity); }

  mbedtls_net_context socket = {-1};

private:
  uint8_t received[16384] = {};
  size_t unread = 0;
  bool isSilent = false;
  char requestLine[100] = "";
};

class WiFiClientSecure : public WiFiClient {
public:
  void setCACert(const char *pem) { authority = pem; }
  int connect(const char *host, uint16_t port) override;
  void stop() override;

private:
  int transmit(const uint8_t *data, size_t length) override { return mbedtls_ssl_write(&tls, data, length); }
  int receive(uint8_t *data, size_t capacity) override { return mbedtls_ssl_read(&tls, data, capacity); }

  const char *authority = "";
  bool isStopped = false;
  mbedtls_ssl_context tls = {};
  mbedtls_ssl_config config = {};
  mbedtls_x509_crt certificate = {};
};

// Each key is a file in the folder `flash`.
struct Preferences {
  bool begin(const char *) { return true; }
  void end() {}
  bool isKey(const char *key);
  size_t getBytes(const char *key, void *data, size_t capacity);
  size_t putBytes(const char *key, const void *data, size_t length);
  String getString(const char *key);
  size_t putString(const char *key, const char *text) { return putBytes(key, text, strlen(text)); }
};

#endif
