/* Runs each driver over the spidev and i2c-dev buses, with a sensor model in place of the kernel's ioctl. */
#include <assert.h>
#include <linux/i2c-dev.h>
#include <linux/i2c.h>
#include <linux/spi/spidev.h>
#include <stdio.h>

#include "../../../../clients/c/ports/linux/models/model.h"
#include "../../../../clients/c/ports/linux/node/hardware.h"
#include "telltale/adxl355.h"
#include "telltale/lsm6dso.h"

static sensor_model model;

static int spi_message(const struct spi_ioc_transfer *message) {
  const uint8_t *tx = (const uint8_t *)(uintptr_t)message->tx_buf;
  uint8_t *rx = (uint8_t *)(uintptr_t)message->rx_buf, address;
  const size_t written = model.chip->decode_spi(tx[0], &address) ? 1 : message->len;
  return model_bus(&model).transfer(&model, tx, written, rx + written, message->len - written) ? -1 : (int)message->len;
}

static int i2c_messages(const struct i2c_rdwr_ioctl_data *data) {
  const struct i2c_msg *tx = data->msgs, *rx = data->nmsgs == 2 ? tx + 1 : NULL;
  if (tx->addr != (model.chip == &adxl355_chip ? 0x1D : 0x6A) || tx->flags != 0) return -1;
  if (rx && (rx->addr != tx->addr || rx->flags != I2C_M_RD)) return -1;
  return model_bus(&model).transfer(&model, tx->buf, tx->len, rx ? rx->buf : NULL, rx ? rx->len : 0) ? -1
                                                                                                     : (int)data->nmsgs;
}

int __wrap_ioctl(int file, unsigned long request, void *argument) {
  (void)file;
  if (request == SPI_IOC_MESSAGE(1)) return spi_message(argument);
  if (request == I2C_RDWR) return i2c_messages(argument);
  if (request == SPI_IOC_WR_MODE) return *(uint8_t *)argument == SPI_MODE_0 ? 0 : -1;
  assert(request == I2C_FUNCS);
  *(unsigned long *)argument = I2C_FUNC_I2C;
  return 0;
}

static void motion(void *context, double time_us, double xyz[TELLTALE_AXES]) {
  (void)context;
  (void)time_us;
  xyz[0] = 1;
  xyz[1] = -2;
  xyz[2] = STANDARD_GRAVITY;
}

static void sample_for_a_second(const telltale_driver *driver, const model_chip *chip, telltale_bus bus) {
  int32_t xyz[TELLTALE_AXES] = {0};
  unsigned total = 0;
  model = (sensor_model){.chip = chip, .kind = bus.kind, .motion = motion};
  model_power_on(&model);
  if (driver->start(&bus) != TELLTALE_SENSOR_OK) return;
  for (int quarter = 0; quarter < 4; quarter++) {
    uint16_t count = 0;
    model.now_us += 250000;
    driver->count(&bus, &count);
    while (count-- > 0) total += driver->read(&bus, xyz) == TELLTALE_SENSOR_OK;
  }
  printf("%s %u %.1f %.1f %.1f\n", driver->name, total, xyz[0] / 1e4, xyz[1] / 1e4, xyz[2] / 1e4);
}

int main(void) {
  sample_for_a_second(&telltale_adxl355, &adxl355_chip, open_spi("/dev/null"));
  sample_for_a_second(&telltale_adxl355, &adxl355_chip, open_i2c("/dev/null", telltale_adxl355.i2c_address));
  sample_for_a_second(&telltale_lsm6dso, &lsm6dso_chip, open_spi("/dev/null"));
  sample_for_a_second(&telltale_lsm6dso, &lsm6dso_chip, open_i2c("/dev/null", telltale_lsm6dso.i2c_address));
  return 0;
}
