import assert from 'node:assert/strict';
import { test } from 'node:test';
import { proposeUnit } from '../../../../core/telemetry/proposed-unit.ts';
import { isKnownUnit } from '../../../../core/telemetry/unit-conversion.ts';

test('a name that states or implies its unit gets it, if the value fits', () => {
  const cases = `co2=640:ppm eCO2=400:ppm battery=87:% battery=3.1:V battery=2950:mV battery_level=55.5:% vbat=3.7:V
    power=1250:W activePower=0:W power_a=300:W voltage=231:V voltage_l2=229:V voltage=3005:mV current=0.4:A
    energy_kwh=5:kWh energy_kWh=5:kWh total_wh=5:Wh pv_kw=2:kW load_w=40:W solar_v=18:V cell_mv=3300:mV current_a=90:A
    current_mA=12:mA voc_ppm=3:ppm water_l=9:l water_m3=812:m3 flow_m3_h=2:m3/h flow_l_min=7:l/min light_lux=300:lx
    air_hpa=990:hPa disk_pct=40:% humidity_pct=40:%RH pressure=1013:hPa pressure=101300:Pa pressure_bar=2:bar
    frequency=50:Hz illuminance=0:lx pm25=8:ug/m3 pm2.5=8:ug/m3 dust_ug_m3=8:ug/m3 wifi.rssi=-70:dBm rh=40:%RH
    fridge_temp=4:Cel apparent_kva=3:kVA`;
  for (const each of cases.split(/\s+/)) {
    const [name = '', value, unit = ''] = each.split(/[=:]/);
    assert.equal(proposeUnit(name, Number(value)), unit, each);
    assert.ok(isKnownUnit(unit), each);
  }
});

test('a name or value that leaves a doubt gets no unit', () => {
  const cases = `battery=3 battery=1 battery=0.87 battery=12 battery=12.6 battery=24.6 battery=255 battery_low=1
    energy=5 power_mw=5 power_factor=1 apparent_power=40 tx_power=14 power_raw=512 voltage=1023 current=450
    current_page=2 sensor_a=1 temp_a=20 quat_w=1 wind_v=3 fw_v=2 motor_l=40 water_ug_l=3 temp_ma=20 progress_bar=4
    price_kwh=0.3 cost_per_m3=2 humidity_g_m3=9 absolute_humidity=9 pressure=2.4 pressure=30 frequency=868 co2=0.04
    fridge_temp=38 color_temp=370 rssi=80 combat=50 constructor=1`;
  for (const each of cases.split(/\s+/)) {
    const [name = '', value] = each.split('=');
    assert.equal(proposeUnit(name, Number(value)), undefined, each);
  }
  assert.equal(proposeUnit('battery', true), undefined);
  assert.equal(proposeUnit('power_kw', 'off'), undefined);
});
