// Signs readings and sends them to Telltale. See README.md.
#ifndef TELLTALE_ARDUINO_H
#define TELLTALE_ARDUINO_H

#include <Arduino.h>
#include <Client.h>
#include <type_traits>

// A sketch has one device, which it uses from one task. The state is static, so the object may live on the stack.
class Telltale {
public:
  // `network` is any Client, such as a WiFiClient or a WiFiClientSecure. Nothing else may use it.
  template <class Transport>
  explicit Telltale(Transport &network) : network(network), security(securityOf(&network, 0)) {}

  // Loads or generates the key, without using the network. Returns false after logging why it cannot start.
  bool begin(const String &url, const String &device, const String &token = String());

  // Queues a number or a bool, and sends the queue. Returns false after logging why the reading was not queued.
  template <class Value> bool add(const String &name, Value value, const String &unit = String()) {
    static_assert(std::is_arithmetic<Value>::value, "Call add(name, value, unit) with a number or a bool as value.");
    const double number = std::is_same<Value, float>::value ? toDecimal(value) : static_cast<double>(value);
    return addReading(name, number, unit, std::is_same<Value, bool>::value);
  }

  // Sends the queue, with retries. Returns true if it is empty, and nothing was dropped since the last call.
  bool flush(uint32_t timeoutMs = 10000);

private:
  enum class Security { Unknown, Plain, Tls };

  // Client has no way to tell whether it encrypts, so the ESP32's own two are recognised by their methods.
  template <class Transport>
  static auto securityOf(Transport *client, int) -> decltype(client->setCACert(""), Security()) {
    return Security::Tls;
  }
  template <class Transport> static auto securityOf(Transport *client, long) -> decltype(client->fd(), Security()) {
    return Security::Plain;
  }
  static Security securityOf(Client *, ...) { return Security::Unknown; }

  static double toDecimal(float value);
  bool addReading(const String &name, double value, const String &unit, bool isBoolean);

  Client &network;
  const Security security;
};

#endif
