"""Evaluates each line of its input, and answers with a line of JSON. A script's sleep waits for the line "wake"."""

import json
import struct
import sys
import time

IS_MICROPYTHON = sys.implementation.name == "micropython"
# MicroPython gets the traits of an ESP32 build: its time counts from 2000, and its floats have 32 bits.
EPOCH_S = 946_684_800 if IS_MICROPYTHON else 0


def to_float32(value):
    return struct.unpack("f", struct.pack("f", value))[0] if isinstance(value, float) else value


class Time:
    step_s = 0

    def __getattr__(self, name):
        return getattr(time, name)

    def step(self, seconds):
        self.step_s += seconds

    def time_ns(self):
        return time.time_ns() + (self.step_s - EPOCH_S) * 10**9

    def time(self):
        return to_float32(self.time_ns() / 10**9)

    def gmtime(self, seconds):
        return time.gmtime(seconds + EPOCH_S)

    def sleep(self, _):
        answer()
        serve()


class Json:
    def __getattr__(self, name):
        return getattr(json, name)

    def loads(self, text):
        value = json.loads(text)
        return {key: to_float32(each) for key, each in value.items()} if isinstance(value, dict) else value


def answer(result=None, error=None):
    print(json.dumps({"result": result, "error": error, "log": log}))
    log.clear()


def run(code):
    exec(code, scope)


def serve():
    while True:
        line = sys.stdin.readline()
        if not line:
            sys.exit()
        expression = json.loads(line)
        if expression == "wake":
            return
        try:
            answer(eval(expression, scope))
        except Exception as error:
            answer(error=type(error).__name__ + ": " + str(error))


log = []
sys.path.insert(0, sys.argv[1])
sys.modules["time"] = Time()
if IS_MICROPYTHON:
    sys.modules["json"] = Json()
telltale = __import__("telltale")
telltale.print = lambda message, file: log.append(message)
scope = {"telltale": telltale, "Device": telltale.Device, "run": run, "sys": sys, "time": sys.modules["time"]}
serve()
