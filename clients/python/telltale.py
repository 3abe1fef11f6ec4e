"""Sends signed readings to Telltale, from CPython 3.9 or later and from MicroPython.

    device = Device("http://192.168.1.5:8080", "kitchen", token="te_...", state="telltale.json")
    device.add("temperature", 21.5, "Cel")
    device.flush()

Times are integer microseconds throughout: the 32-bit floats of an ESP32 would round them to 128 s.
SPDX-License-Identifier: Apache-2.0
"""

import binascii
import hashlib
import json
import math
import os
import re
import socket
import sys
import time

TYPE_CHECKING = False  # MicroPython has no typing module.
if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator
    from typing import Any

    _Point = tuple[int, int, int]
    _Reading = tuple[int, int, str, str]  # clock, time, the JSON of name and unit, the JSON of the value
    _Moves = dict[int, tuple[int, int]]  # for a clock: the clock that replaces it, and the shift of its times
    _Log = Callable[[str], object]

__all__ = ["Device"]

_MICROPYTHON = sys.implementation.name == "micropython"
_SECOND = 1_000_000
_TIMEOUT_S = 12
_MAX_REPLY_BYTES = 8192
_MAX_TEXT_LENGTH = 4096
_MAX_UNIT_LENGTH = 32
_PACK_BYTES = 2_500 if _MICROPYTHON else 25_000
_KEY_ID = "1"
_ID_PUNCTUATION = ":._-"

_URL = r"^(https?)://(\[([0-9A-Fa-f:.]+)\]|[A-Za-z0-9._-]+)(:([0-9]+))?/?$"
_SERVER_TIME = r'"server_time": *([0-9]+)\.?([0-9]*)'
_BASE62 = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

# Slow enough never to be blocked for repeated failures.
_REFUSAL_WAIT_S = 60
_START_AGAIN = "Check the address. If the device was deleted or replaced, or its key revoked, pass a new token"
_PENDING = "the server has not finished the enrolment yet. If this lasts, run telltale doctor there"
_FIND_STATE = ". If this device has sent before, pass its state file instead: {state} has no enrolled key"
_TOKEN_INVALID = "The token is unknown, used, expired or for another device: create a new one"
_ID_TAKEN = "Choose another id, or replace the device's hardware in the console to get a token for it"
_FIXES = {
    "enrolment-token-invalid": _TOKEN_INVALID + _FIND_STATE,
    "device-exists": _ID_TAKEN + _FIND_STATE,
    "key-exists": "Another device has this key: delete {state}",
    "device-disabled": "Enable the device in the console",
    "unauthorized": _START_AGAIN,
    "signature-invalid": _START_AGAIN,
    "key-revoked": _START_AGAIN,
    "key-expired": _START_AGAIN,
}


class _FlushError(Exception):
    """Ends a flush. Its text gives the cause and the fix."""


class _KeyRefusedError(_FlushError):
    pass


def _base64url(data: bytes) -> str:
    return binascii.b2a_base64(data).decode().rstrip("=\n").replace("+", "-").replace("/", "_")


def _sha256(data: bytes) -> bytes:
    return hashlib.sha256(data).digest()


def _require_name(what: str, name: str, limit: int, punctuation: str) -> None:
    is_valid = isinstance(name, str) and 0 < len(name) <= limit and name[0] in _BASE62
    if not is_valid or any(each not in _BASE62 and each not in punctuation for each in name):
        allowed = f"use up to {limit} ASCII letters, digits and {punctuation} and start with a letter or digit"
        raise ValueError(f"{what} {json.dumps(str(name))} is not valid: {allowed}")


# --- ECDSA over P-256

_P = 0xFFFFFFFF00000001000000000000000000000000FFFFFFFFFFFFFFFFFFFFFFFF
_N = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551
_B = 0x5AC635D8AA3A93E7B3EBBD55769886BC651D06B0CC53B0F63BCE3C3E27D2604B
_GX = 0x6B17D1F2E12C4247F8BCE6E563A440F277037D812DEB33A0F4A13945D898C296
_GY = 0x4FE342E2FE1A7F9B8EE7EB4A7C0F9E162BCE33576B315ECECBB6406837BF51F5


def _bytes_of(*numbers: int) -> bytes:
    return b"".join([number.to_bytes(32, "big") for number in numbers])


def _hmac(key: bytes, message: bytes) -> bytes:
    block = key + bytes(64 - len(key))
    inner = _sha256(bytes([each ^ 0x36 for each in block]) + message)
    return _sha256(bytes([each ^ 0x5C for each in block]) + inner)


def _add_points(first: "_Point", second: "_Point") -> "_Point":
    """The complete projective formula of Renes, Costello and Batina (2016), which also doubles, without a branch."""
    x1, y1, z1 = first
    x2, y2, z2 = second
    xx = x1 * x2 % _P
    yy = y1 * y2 % _P
    zz = z1 * z2 % _P
    xy = (x1 * y2 + x2 * y1) % _P
    yz = (y1 * z2 + y2 * z1) % _P
    xz = (x1 * z2 + x2 * z1) % _P
    twist = 3 * (xz - _B * zz) % _P
    u = 3 * (_B * xz - xx - 3 * zz) % _P
    v = 3 * (xx - zz)
    return (
        (xy * (yy + twist) - yz * u) % _P,
        (v * u + (yy + twist) * (yy - twist)) % _P,
        (yz * (yy - twist) + xy * v) % _P,
    )


def _multiply_base(scalar: int) -> "tuple[int, int]":
    """A Montgomery ladder. Adding the order sets bit 256, so that every scalar takes the same steps."""
    padded = (scalar + 2 * _N, scalar + _N)[(scalar + _N) >> 256]
    base = (_GX, _GY, 1)
    ladder = [base, _add_points(base, base)]
    for position in range(255, -1, -1):
        bit = (padded >> position) & 1
        ladder[1 - bit] = _add_points(ladder[0], ladder[1])
        ladder[bit] = _add_points(ladder[bit], ladder[bit])
    x, y, z = ladder[0]
    inverse = pow(z, _P - 2, _P)
    return x * inverse % _P, y * inverse % _P


class _BuiltInKey:
    """Signs as RFC 6979 specifies. Python's integers are not constant-time, so neither is this."""

    def __init__(self, secret: int) -> None:
        self._secret = secret

    def public_point(self) -> "tuple[int, int]":
        return _multiply_base(self._secret)

    def sign(self, message: bytes) -> bytes:
        digest = int.from_bytes(_sha256(message), "big") % _N
        key = bytes(32)
        value = b"\x01" * 32
        for separator in (b"\x00", b"\x01"):
            key = _hmac(key, value + separator + _bytes_of(self._secret, digest))
            value = _hmac(key, value)
        while True:
            value = _hmac(key, value)
            nonce = int.from_bytes(value, "big")
            if 0 < nonce < _N:
                r = _multiply_base(nonce)[0] % _N
                s = pow(nonce, _N - 2, _N) * (digest + r * self._secret) % _N
                if r and s:
                    return _bytes_of(r, s)
            key = _hmac(key, value + b"\x00")
            value = _hmac(key, value)


class _OpenSslKey:
    def __init__(self, secret: int) -> None:
        from cryptography.hazmat.primitives import hashes
        from cryptography.hazmat.primitives.asymmetric import ec, utils

        self._key = ec.derive_private_key(secret, ec.SECP256R1())
        self._algorithm = ec.ECDSA(hashes.SHA256())
        self._decode = utils.decode_dss_signature

    def public_point(self) -> "tuple[int, int]":
        point = self._key.public_key().public_numbers()
        return point.x, point.y

    def sign(self, message: bytes) -> bytes:
        return _bytes_of(*self._decode(self._key.sign(message, self._algorithm)))


def _api_key_seed(secret: str) -> str:
    return _base64url(_sha256(("telltale-api-key-seed" + secret).encode()))


def _derive_api_key(token: str, device_id: str, secret: str) -> str:
    """The API key that an enrolment with this token and private key returns."""
    lines = f"telltale-api-key-v1\n{token}\n{device_id}\n{_api_key_seed(secret)}\n".encode()
    digests = _sha256(lines + b"0") + _sha256(lines + b"1")
    text = "".join([_BASE62[each % 62] for each in digests[:42]])
    body = "tt_" + text[:12] + "_" + text[12:]
    checksum = binascii.crc32(body.encode())
    return body + "".join([_BASE62[checksum // 62**place % 62] for place in range(5, -1, -1)])


# --- Files

_ENOENT = 2
_ENOSPC = 28
_EROFS = 30
_WRITE_ERRORS = {
    _ENOENT: "its folder is missing: create it",
    _ENOSPC: "the disk is full: free some space",
    _EROFS: "the disk is read-only: check it",
}
_MEMORY_BYTES = 5_000 if _MICROPYTHON else sys.maxsize
_SPARE_BYTES = 8192  # A file system needs a block or two besides a file's content.
_OWNER_LABEL = b"device\t"


def _absolute_path(path: str) -> str:
    if not _MICROPYTHON:
        folder, name = os.path.split(path)
        return os.path.join(os.path.realpath(folder), name)
    names: list[str] = []
    for name in (path if path.startswith("/") else os.getcwd() + "/" + path).split("/"):
        if name == "..":
            names = names[:-1]
        elif name not in ("", "."):
            names.append(name)
    return "/" + "/".join(names)


def _file_size(path: str) -> int:
    try:
        return os.stat(path)[6]
    except OSError as error:
        if error.errno != _ENOENT:
            raise
        return 0


def _free_bytes(path: str) -> int:
    """The room beside a file, or plenty if the system does not tell."""
    try:
        _, block_bytes, blocks, _, available = os.statvfs(path[: path.rfind("/") + 1])[:5]
    except (AttributeError, OSError):
        return sys.maxsize
    return block_bytes * available if blocks else sys.maxsize


def _explain_write_error(error: OSError) -> str:
    """MicroPython's errors have only a number."""
    return _WRITE_ERRORS.get(error.errno or 0) or f"{error}: check the disk"


def _discard_file(path: str) -> None:
    try:
        os.remove(path)
    except OSError:
        pass


def _replace_file(path: str, parts: "Iterable[bytes]") -> None:
    """A power cut leaves either the old file or the new one."""
    temporary = path + ".new"
    try:
        with open(temporary, "wb") as file:
            if not _MICROPYTHON:
                os.chmod(temporary, 0o600)
            for part in parts:
                file.write(part)
            if not _MICROPYTHON:
                file.flush()
                os.fsync(file.fileno())
        (os.rename if _MICROPYTHON else os.replace)(temporary, path)
    except OSError:
        _discard_file(temporary)
        raise


class _Lock:
    """Keeps other processes away for as long as it is referenced, where the system has such locks."""

    def __init__(self, path: str) -> None:
        self._path = path
        self._file: Any = None
        try:
            self.hold()
        except OSError as error:
            # A full or read-only disk is no reason to stop, but a missing folder or another program is.
            if error.errno == _ENOENT:
                raise OSError(_ENOENT, "create the folder of the state file", path) from None
            if error.errno is None:
                raise

    def hold(self) -> None:
        """Must precede every write."""
        if _MICROPYTHON or os.name != "posix" or self._file:
            return
        import fcntl

        file = open(self._path + ".lock", "wb")  # noqa: SIM115
        try:
            fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except (BlockingIOError, PermissionError):
            file.close()
            fix = "stop it, or give each device its own state file"
            raise OSError(f"another program is using {self._path}: {fix}") from None
        self._file = file


def _line_of(reading: "_Reading") -> bytes:
    return ("\t".join([str(field) for field in reading]) + "\n").encode()


def _reading_of(line: bytes, moves: "_Moves") -> "_Reading | None":
    """None for the owner's line, and for what a power cut has damaged."""
    try:
        clock, moment, metric, value = line.decode().rstrip("\n").split("\t")
        json.loads("{" + metric + "," + value + "}")
        target, shift = moves.get(int(clock), (int(clock), 0))
        return (target, int(moment) + shift, metric, value) if line.endswith(b"\n") else None
    except ValueError:
        return None


class _Queue:
    """Unsent readings, one on each line of a file, which also has a line that names their device.

    The bytes before `_start` are done with. What cannot be written waits in memory: the newest lines in `_held`, and
    corrections to the file's times in `_moves`.
    """

    def __init__(self, path: str, device_id: str, lock: _Lock, limit: int, log: "_Log") -> None:
        self._path = path
        self._owner_line = _OWNER_LABEL + device_id.encode() + b"\n"
        self._lock = lock
        self.limit = limit
        self.log = log
        self._start = 0
        self._end = 0
        self._held: list[bytes] = []
        self._held_bytes = 0
        self._moves: _Moves = {}
        self._share = _PACK_BYTES
        self._tolerated_bytes = 0
        self._is_named = False
        self._is_failing = False
        self.has_lost = False
        self.overflowed = 0
        self.reported_overflow = 0

    def open(self, enrolled_as: "str | None") -> "tuple[str | None, _Reading | None]":
        """Returns whose readings the file has, if that can be told, and the newest one.

        The next reading overwrites an unfinished line. A file that names no device is that of the state file.
        """
        named = None
        owner = None
        newest = None
        end = 0
        self._end = _file_size(self._path)
        for line, position in self._lines():
            reading = _reading_of(line, {})
            if line.startswith(_OWNER_LABEL):
                name = line[len(_OWNER_LABEL) :].strip()
                if name and all(chr(each) in _BASE62 + _ID_PUNCTUATION for each in name):
                    named = name.decode()
            elif reading:
                newest = reading
                end = position
                self._is_named = named is not None
                owner = named or enrolled_as or owner
                if owner is None and reading[0] == _UNIX_CLOCK:
                    # Only a device that has reached a server has such times, so its state file has been deleted.
                    owner = "an unknown device"
        self._end = end
        _discard_file(self._path + ".new")
        if end > self._measure_room():
            # A backlog that is already too large gets some time to be sent whole.
            self._tolerated_bytes = min(end, self.limit) + self.limit // 20
        return owner, newest

    def read(self) -> "Iterator[_Reading]":
        for reading, _ in self._read_file():
            yield reading
        for reading, _ in self._read_held():
            yield reading

    def append(self, reading: "_Reading") -> None:
        self._held.append(_line_of(reading))
        self._held_bytes += len(self._held[-1])
        self._save()
        while len(self._held) > 1 and self._held_bytes > min(self.limit, _MEMORY_BYTES):
            self._held_bytes -= len(self._held.pop(0))
            self.overflowed += 1

    def is_empty(self) -> bool:
        return self._start == self._end and not self._held

    def take(self, size: int) -> "tuple[list[_Reading], int]":
        """The oldest readings, about `size` bytes of them, and the position to pass to `remove`."""
        self._notice_loss()
        is_in_file = self._start < self._end
        readings = []
        for reading, position in self._read_file() if is_in_file else self._read_held():
            readings.append(reading)
            if position - self._start >= size:
                return readings, position
        return readings, self._end if is_in_file else self._end + self._held_bytes

    def remove(self, position: int) -> None:
        while position > self._end and self._held:
            sent = len(self._held.pop(0))
            self._held_bytes -= sent
            position -= sent
        self._start = min(position, self._end)
        self._save()

    def move(self, shifts: "dict[int, int]", target: int) -> None:
        """Shifts the readings of some clocks, and gives them the clock `target`."""
        moves = {clock: (target, shift) for clock, shift in shifts.items()}
        for index, (reading, _) in enumerate(self._read_held(moves)):
            self._held[index] = _line_of(reading)
        self._held_bytes = sum(len(line) for line in self._held)
        for clock, (current, shift) in self._moves.items():
            moves[clock] = (target, shift + shifts[current]) if current in shifts else (current, shift)
        self._moves = moves
        self._save()

    def _lines(self) -> "Iterator[tuple[bytes, int]]":
        """Each line of the file, and the position after it."""
        position = self._start
        while position < self._end:
            # MicroPython does not finish an abandoned generator, so no file stays open across a yield.
            with open(self._path, "rb") as file:
                file.seek(position)
                lines = [file.readline() for _ in range(8)]
            for line in lines:
                if not line or position >= self._end:
                    return
                position += len(line)
                yield line, position

    def _read_file(self) -> "Iterator[tuple[_Reading, int]]":
        self._notice_loss()
        for line, position in self._lines():
            reading = _reading_of(line, self._moves)
            if reading:
                yield reading, position

    def _read_held(self, moves: "_Moves | None" = None) -> "Iterator[tuple[_Reading, int]]":
        """Their positions continue those of the file."""
        position = self._end
        for line in self._held:
            position += len(line)
            reading = _reading_of(line, moves or {})
            if reading:
                yield reading, position

    def _notice_loss(self) -> None:
        if self._start < self._end and _file_size(self._path) < self._end:
            end = self._start
            for line, position in self._lines() if _file_size(self._path) else ():
                if line.endswith(b"\n"):
                    end = position
            self._end = end
            self.has_lost = True
            self.log(f"{self._path} was deleted or cut short, so readings are lost.")

    def _measure_room(self) -> int:
        """A third of the disk's room leaves enough for a copy. Other files that grow cost no queued reading."""
        self._share = max(self._share, (_free_bytes(self._path) + self._end) // 3)
        return min(self._share, self.limit)

    def _save(self) -> None:
        """Brings the file up to date, if the disk allows it."""
        is_adding = bool(self._held)
        try:
            self._lock.hold()
            self._notice_loss()
            if self._start == self._end:
                self._clear_file()
            if is_adding:
                self._make_room()
            if self._moves:
                self._rewrite(self._end - self._start)
            if is_adding:
                self._write_held()
        except OSError as error:
            if not self._is_failing:
                self._is_failing = True
                effect = "New readings wait in memory, where a restart loses them"
                self.log(f"cannot write {self._path} ({_explain_write_error(error)}). {effect}.")
            return
        if is_adding and self._is_failing:
            self._is_failing = False
            self.log(f"{self._path} can be written again.")

    def _clear_file(self) -> None:
        self._moves = {}
        self._start = self._end = self._tolerated_bytes = 0
        self._is_named = False
        _discard_file(self._path)

    def _make_room(self) -> None:
        """Drops a tenth at once, because that copies the file."""
        needed = self._end + len(self._owner_line) + self._held_bytes
        if needed <= max(min(self._share, self.limit), self._tolerated_bytes):
            return
        room = self._measure_room()
        if needed <= room:
            return
        if room < self.limit and self._held_bytes > room:
            raise OSError("the disk is full")
        self._rewrite(max(room * 9 // 10 - self._held_bytes, 0))

    def _rewrite(self, size: int) -> None:
        """Keeps the newest `size` bytes. If that fails, nothing is dropped."""
        if _free_bytes(self._path) < min(size, self._end - self._start) + _SPARE_BYTES:
            raise OSError("the disk is too full for a copy")
        dropped = 0

        def kept_lines() -> "Iterator[bytes]":
            nonlocal dropped
            yield self._owner_line
            start = self._start
            for reading, position in self._read_file():
                if self._end - start > size:
                    dropped += 1
                else:
                    yield _line_of(reading)
                start = position

        _replace_file(self._path, kept_lines())
        self.overflowed += dropped
        self._moves = {}
        self._is_named = True
        self._start = 0
        self._end = _file_size(self._path)
        if dropped:
            self._tolerated_bytes = 0

    def _write_held(self) -> None:
        with open(self._path, "r+b" if self._end else "wb") as file:
            file.seek(self._end)
            if not self._is_named:
                file.write(self._owner_line)
            for line in self._held:
                file.write(line)
            end = file.tell()
        self._end = end
        self._is_named = True
        self._held = []
        self._held_bytes = 0


# --- Time

# A clock before 2024 has not been set.
_EARLIEST = 1_704_067_200 * _SECOND
_EPOCH = 946_684_800 * _SECOND if time.gmtime(0)[0] == 2000 else 0
_CLOCK_STEP = 2 * _SECOND
_CLOCK_REFRESH = 600 * _SECOND
_CLOCK_TOLERANCE = _SECOND // 20
_UNIX_CLOCK = 0


def _wall_time() -> int:
    return time.time_ns() // 1000 + _EPOCH


def _ticks_ms() -> int:
    return time.ticks_ms() if _MICROPYTHON else time.monotonic_ns() // 1_000_000  # type: ignore[attr-defined]


def _ms_between(earlier: int, later: int) -> int:
    return time.ticks_diff(later, earlier) if _MICROPYTHON else later - earlier  # type: ignore[attr-defined]


class _Clock:
    """Gives readings their Unix time, whatever the device's own clock says.

    Until the server has told the time, a reading has the device's time and the number of that clock. The number
    rises when a restart has lost the clock. A Unix time is saved before it is sent, so a resent reading is stored once.
    """

    def __init__(self, queue: _Queue, newest: "_Reading | None") -> None:
        self._queue = queue
        self._offset: int | None = None
        self._synchronised = 0
        self._wall = _wall_time()
        self._ticks = _ticks_ms()
        self._last = (_UNIX_CLOCK, 0)
        self._number = 1
        self._has_undated = newest is not None and newest[0] != _UNIX_CLOCK
        if newest is not None and self._has_undated:
            kept_running = newest[1] <= self._wall and (newest[1] < _EARLIEST) == (self._wall < _EARLIEST)
            self._number = newest[0] if kept_running else newest[0] + 1

    def local(self) -> int:
        """The device's time. Notices when somebody has set it."""
        wall = _wall_time()
        ticks = _ticks_ms()
        step = wall - self._wall - _ms_between(self._ticks, ticks) * 1000
        self._wall = wall
        self._ticks = ticks
        if abs(step) > _CLOCK_STEP:
            self.distrust()
            self._move({self._number: step}, self._number)
        return wall

    def stamp(self) -> "tuple[int, int]":
        """The clock and time of a new reading. Each is later than the last, because the time identifies it."""
        moment = self.local()
        clock = self._number
        if self._offset is None:
            self._has_undated = True
        else:
            clock = _UNIX_CLOCK
            moment += self._offset
        if clock == self._last[0] and 0 <= self._last[1] - moment < 2 * _CLOCK_STEP:
            moment = self._last[1] + 1
        self._last = (clock, moment)
        return self._last

    def unix(self, ask_server: "Callable[[], tuple[int, int, int]]") -> int:
        """`ask_server` returns the server's time, between the device's times of the request and the reply."""
        is_stale = self.local() - self._synchronised > _CLOCK_REFRESH
        if self._offset is None or is_stale:
            sent, server, received = ask_server()
            agrees = sent - _CLOCK_TOLERANCE <= server <= received + _CLOCK_TOLERANCE
            offset = 0 if agrees else server - (sent + received) // 2
            self._date_queue(offset, server)
            self._offset = offset
            self._synchronised = received
        return self._wall + self._offset

    def distrust(self) -> None:
        self._offset = None

    def _date_queue(self, offset: int, now: int) -> None:
        if not self._has_undated:
            return
        spans: dict[int, tuple[int, int]] = {}
        for clock, moment, _, _ in self._queue.read():
            if clock != _UNIX_CLOCK:
                spans[clock] = (spans[clock][0] if clock in spans else moment, moment)
        shifts = {}
        following = now
        for clock in sorted(spans, reverse=True):
            first, last = spans[clock]
            if clock == self._number:
                shifts[clock] = offset
            elif _EARLIEST <= last < following:
                shifts[clock] = 0
            else:
                # Nothing tells how long the device was off, so assume a second.
                shifts[clock] = following - _SECOND - last
            following = first + shifts[clock]
        self._move(shifts, _UNIX_CLOCK)
        self._has_undated = False

    def _move(self, shifts: "dict[int, int]", target: int) -> None:
        if self._has_undated:
            self._queue.move(shifts, target)
        if self._last[0] in shifts:
            self._last = (target, self._last[1] + shifts[self._last[0]])


# --- HTTP

_X509_V_FLAG_NO_CHECK_TIME = 0x200000
_NOT_YET_VALID = "The certificate validity starts in the future"
_LINE_BYTES = 128


def _read_line(stream: "Any") -> str:
    """The start of a line. MicroPython allocates the whole limit of a read, so the limit is small."""
    start: bytes = stream.readline(_LINE_BYTES)
    part = start
    for _ in range(_MAX_REPLY_BYTES // _LINE_BYTES):
        if not part or part.endswith(b"\n"):
            break
        part = stream.readline(_LINE_BYTES)
    return start.decode().strip()


class _Reply:
    def __init__(self, stream: "Any") -> None:
        protocol, _, rest = _read_line(stream).partition(" ")
        if not protocol.startswith("HTTP/"):
            raise ValueError("no HTTP reply")
        self.status = int(rest[:3])
        self.headers: dict[str, str] = {}
        for _ in range(100):
            line = _read_line(stream)
            if not line:
                break
            name, _, value = line.partition(":")
            if name.lower() in ("content-length", "transfer-encoding", "retry-after", "location"):
                self.headers[name.lower()] = value.strip()
        try:
            self.text = self._read_body(stream).decode()
            fields = json.loads(self.text)
        except ValueError:
            self.text = ""
            fields = None
        self.fields: dict[str, Any] = fields if isinstance(fields, dict) else {}
        self.code = self.fields.get("code")

    def _read_body(self, stream: "Any") -> bytes:
        if "transfer-encoding" not in self.headers:
            return bytes(stream.read(min(int(self.headers.get("content-length", _MAX_REPLY_BYTES)), _MAX_REPLY_BYTES)))
        body = b""
        while True:
            size = int(_read_line(stream).split(";")[0], 16)
            if size <= 0 or len(body) + size > _MAX_REPLY_BYTES:
                return body
            body += stream.read(size)
            stream.read(2)


class _CPythonTls:
    """Verifies a certificate's authority and name, and its dates unless the clock is not set."""

    def __init__(self, ca: "str | None") -> None:
        import ssl

        self._context: Any = ssl.create_default_context(cafile=ca)

    def open(self, connect: "Callable[[], Any]", host: str) -> "Any":
        self._context.verify_flags &= ~_X509_V_FLAG_NO_CHECK_TIME
        if _wall_time() < _EARLIEST:
            self._context.verify_flags |= _X509_V_FLAG_NO_CHECK_TIME
        return self._context.wrap_socket(connect(), server_hostname=host)


class _MicroPythonTls:
    """The same, though Mbed TLS always checks the dates. It does list everything that is wrong with a certificate:
    if that is only the date, the next connections accept exactly that certificate."""

    def __init__(self, ca: str) -> None:
        import tls  # type: ignore[import-not-found]

        self._module = tls
        self._context = tls.SSLContext(tls.PROTOCOL_TLS_CLIENT)
        with open(ca, "rb") as file:
            self._context.load_verify_locations(file.read())
        self._context.verify_callback = self._see
        self._seen: bytes | None = None
        self._pinned: bytes | None = None

    def open(self, connect: "Callable[[], Any]", host: str) -> "Any":
        is_unset = _wall_time() < _EARLIEST
        if self._pinned is None or not is_unset:
            try:
                return self._handshake(connect(), host, self._module.CERT_REQUIRED)
            except ValueError as error:
                if not is_unset or str(error).strip() != _NOT_YET_VALID or self._seen is None:
                    raise
                self._pinned = self._seen
        stream = self._handshake(connect(), host, self._module.CERT_OPTIONAL)
        if self._seen != self._pinned:
            self._pinned = None
            stream.close()
            raise ValueError("the certificate has changed, and is checked again at the next flush")
        return stream

    def _handshake(self, connection: "Any", host: str, mode: int) -> "Any":
        self._seen = None
        self._context.verify_mode = mode
        return self._context.wrap_socket(connection, server_hostname=host)

    def _see(self, certificate: bytes, depth: int) -> int:
        if depth == 0:
            self._seen = _sha256(certificate)
        return 0


class _Server:
    """HTTP/1.1 on a socket: MicroPython's `requests` verifies no certificate."""

    def __init__(self, url: str, ca: "str | None") -> None:
        parts = re.match(_URL, url)
        if parts is None or url != url.strip() or not 0 < int(parts.group(5) or 1) < 65536:
            raise ValueError(f"{json.dumps(url)} is not valid: write it like http://192.168.1.5:8080, without a path")
        self.url = url
        is_secure = parts.group(1) == "https"
        self._authority = parts.group(2) + (parts.group(4) or "")
        self._host = parts.group(3) or parts.group(2)
        self._port = int(parts.group(5) or (443 if is_secure else 80))
        self._tls = self._trust(ca) if is_secure else None
        self.sent_at = 0

    def request(self, path: str, headers: str = "", body: "str | None" = None) -> _Reply:
        head = f"{path} HTTP/1.1\r\nHost: {self._authority}\r\nConnection: close\r\n{headers}"
        message = f"GET {head}\r\n" if body is None else f"POST {head}Content-Length: {len(body)}\r\n\r\n{body}"
        opened: list[Any] = []
        try:
            stream = self._open_stream(opened)
            self.sent_at = _wall_time()
            stream.write(message.encode())
            if not _MICROPYTHON:
                stream.flush()
            return _Reply(stream)
        except (OSError, ValueError) as error:
            raise _FlushError(self._explain(" ".join(str(error).split())))
        finally:
            for each in reversed(opened):
                try:
                    each.close()
                except OSError:
                    pass

    def _explain(self, cause: str) -> str:
        if "WRONG_VERSION_NUMBER" in cause or "INVALID_RECORD" in cause:
            return f"{self.url} does not speak TLS. Write http:// instead, or check the port"
        if "certificate" not in cause.lower():
            return f"no reply from {self.url} ({cause}). Check the address and the network, and that Telltale runs"
        fix = 'Check the host name and the clock, and pass the certificate of its authority as ca="ca.pem"'
        return f"the certificate of {self.url} is not trusted ({cause}). {fix}"

    @staticmethod
    def _trust(ca: "str | None") -> "_CPythonTls | _MicroPythonTls":
        if ca is None and _MICROPYTHON:
            raise ValueError('MicroPython knows no certificate authorities: pass your server\'s as ca="ca.pem"')
        try:
            return _MicroPythonTls(str(ca)) if _MICROPYTHON else _CPythonTls(ca)
        except (OSError, ValueError) as error:
            form = "DER certificate, or a PEM one if the board reads that" if _MICROPYTHON else "PEM certificate"
            raise ValueError(f"cannot read {ca} ({error}): ca must name a file with a {form}")

    def _open_stream(self, opened: "list[Any]") -> "Any":
        if self._tls is None:
            self._connect(opened)
        else:
            opened.append(self._tls.open(lambda: self._connect(opened), self._host))
        if not _MICROPYTHON:
            opened.append(opened[-1].makefile("rwb"))
        return opened[-1]

    def _connect(self, opened: "list[Any]") -> "Any":
        failure = OSError("the name has no address")
        for family, kind, _, _, address in socket.getaddrinfo(self._host, self._port, 0, socket.SOCK_STREAM):
            try:
                opened.append(socket.socket(family, kind))
                opened[-1].settimeout(_TIMEOUT_S)
                opened[-1].connect(address)
                return opened[-1]
            except OSError as error:
                failure = error
        raise failure


# --- The device's files

_SERIAL_NUMBER_FILE = "/sys/firmware/devicetree/base/serial-number"


def _hardware_id() -> str:
    """Empty if unknown. A cloned card has the same machine id, and each container has its own MAC address."""
    try:
        if _MICROPYTHON:
            import machine  # type: ignore[import-not-found]

            return binascii.hexlify(machine.unique_id()).decode()
        with open(_SERIAL_NUMBER_FILE, "rb") as file:
            return file.read().strip(b"\0\n").decode()
    except (ImportError, AttributeError, OSError, ValueError):
        return ""


class _Store:
    """A device's state and queue. All `Device` objects with the same state file share one."""

    def __init__(self, name: str, path: str, device_id: str, queue_bytes: int, log: "_Log") -> None:
        self.device_id = device_id
        self._name = name
        self.path = path
        self._lock = _Lock(path)
        self.load()
        self.queue = _Queue(path + ".queue", device_id, self._lock, queue_bytes, log)
        owner, newest = self.queue.open(self.state.get("device"))
        if owner not in (None, device_id):
            fix = f"give {device_id} its own state file, or delete that queue"
            raise ValueError(f"{name}.queue has readings of {owner}: {fix}")
        self.clock = _Clock(self.queue, newest)

    def load(self) -> None:
        self.state: dict[str, str] = {}
        if not _file_size(self.path):
            return
        try:
            with open(self.path) as file:
                state = json.load(file)
            is_intact = 0 < int(state["key"], 16) < _N and "device" in state
        except (ValueError, KeyError, TypeError):
            is_intact = False
        if not is_intact:
            raise ValueError(f"{self._name} is damaged or not a state file: restore it, or delete it and enrol again")
        if "api_key" in state or "unconfirmed" in state:
            _require_owner(self._name, state["device"], self.device_id)
        self.state = state

    def check_hardware(self, log: "_Log") -> None:
        hardware = _hardware_id()
        if not hardware or "api_key" not in self.state:
            return
        if "hardware" not in self.state:
            self.note(self.state["key"], api_key=self.state["api_key"])
        elif self.state["hardware"] != hardware:
            log(
                f"{self._name} was made on other hardware. If that still runs, both send as {self.device_id}: "
                "give this one its own id, token and state file. If not, use Replace hardware in the console."
            )

    def note(self, key: str, **credentials: str) -> None:
        """Changes the state, also if it cannot be saved: the server can tell the next run how an enrolment went."""
        self.state = self._state_of(key, credentials)
        try:
            self.write(self.state)
        except _FlushError:
            pass

    def save(self, key: str, **credentials: str) -> None:
        """Changes the state only if it can be saved: a token must not be spent on a key that a restart loses."""
        state = self._state_of(key, credentials)
        self.write(state)
        self.state = state

    def write(self, state: "dict[str, str]", suffix: str = "") -> None:
        try:
            self._lock.hold()
            _replace_file(self.path + suffix, [json.dumps(state).encode()])
        except OSError as error:
            cause = _explain_write_error(error)
            raise _FlushError(f"cannot enrol, because the key cannot be saved in {self._name} ({cause})")

    def _state_of(self, key: str, credentials: "dict[str, str]") -> "dict[str, str]":
        state = {"device": self.device_id, "key": key}
        state.update(credentials)
        hardware = self.state.get("hardware") or _hardware_id()
        if hardware:
            state["hardware"] = hardware
        return state


def _require_owner(name: str, owner: str, device_id: str) -> None:
    if owner != device_id:
        raise ValueError(f"{name} belongs to {owner}: give {device_id} its own state file")


# By absolute path. CPython frees a store, and its lock, with the last `Device` that uses it.
_stores: "dict[str, _Store]" = {} if _MICROPYTHON else __import__("weakref").WeakValueDictionary()


def _open_store(name: str, device_id: str, queue_bytes: int, log: "_Log") -> _Store:
    path = _absolute_path(name)
    store = _stores.get(path)
    if store is None:
        store = _stores[path] = _Store(name, path, device_id, queue_bytes, log)
    else:
        _require_owner(name, store.device_id, device_id)
        store.load()
        store.queue.limit = queue_bytes
        store.queue.log = log
    store.check_hardware(log)
    return store


# --- The device


def _is_token(text: str) -> bool:
    return len(text) == 46 and text.startswith("te_") and all(each in _BASE62 + "_-" for each in text)


def _senml_pack(readings: "list[_Reading]") -> bytes:
    records = (f'{metric},{value},"t":{at // _SECOND}.{at % _SECOND:06d}' for _, at, metric, value in readings)
    return ("[" + ",".join("{" + record + "}" for record in records) + "]").encode()


def _print_message(message: str) -> None:
    print("telltale: " + message, file=sys.stderr)


class Device:
    """A sensor with its key and its queue. Use it from one thread at a time.

    `state` names the file for the key; the queue, of at most `queue_bytes`, is beside it. `token` is needed only to
    enrol. `ca` names a certificate to trust instead of the system's authorities. `log` gets a line for
    each problem and recovery.
    """

    def __init__(
        self,
        url: str,
        device_id: str,
        token: "str | None" = None,
        state: "str | os.PathLike[str]" = "telltale.json",
        ca: "str | None" = None,
        queue_bytes: int = 500_000,
        log: "_Log" = _print_message,
    ) -> None:
        _require_name("the device id", device_id, 128, _ID_PUNCTUATION)
        self._server = _Server(url, ca)
        self._id = device_id
        self._token = (token or "").strip()
        self._path = str(state)
        self._log = log
        self._store = _open_store(self._path, device_id, max(queue_bytes, _PACK_BYTES), log)
        self._queue = self._store.queue
        self._clock = self._store.clock
        self._keys: dict[str, _BuiltInKey | _OpenSslKey] = {}
        self._nonce = 0
        self._pause = (0, 0)  # its start in ticks, and its length in milliseconds
        self._logged: dict[str, int] = {}
        self._failure: str | None = None

    def add(self, name: str, value: "float | bool | str | None", unit: "str | None" = None) -> None:
        """Queues a reading with the current time. Logs and skips None, NaN and infinity, as from a failed sensor."""
        _require_name("the metric", name, 64, "._-")
        if unit is not None and (not isinstance(unit, str) or len(unit) > _MAX_UNIT_LENGTH):
            raise TypeError(f'the unit of {name} must be a short text, as in add("temperature", 21.5, "Cel")')
        if value is None or (isinstance(value, float) and not math.isfinite(value)):
            self._warn(f"skipped a reading of {name}: {value} is not a value. Check the sensor")
            return
        if isinstance(value, bool):
            label = "vb"
        elif isinstance(value, (int, float)):
            label = "v"
        elif isinstance(value, str):
            label = "vs"
            if unit:
                raise TypeError(f"the value of {name} is text, but has a unit: use float(value), or omit the unit")
            if len(value) > _MAX_TEXT_LENGTH:
                raise ValueError(f"the text of {name} has {len(value)} characters: send at most {_MAX_TEXT_LENGTH}")
        else:
            raise TypeError(f"the value of {name} is a {type(value).__name__}: pass a number, True, False or text")
        metric = f'"n":"{name}"'
        if unit:
            metric += ',"u":' + json.dumps(unit)
        clock, moment = self._clock.stamp()
        overflowed = self._queue.overflowed
        self._queue.append((clock, moment, metric, f'"{label}":{json.dumps(value)}'))
        if self._queue.overflowed > overflowed:
            self._warn("the queue is full and drops its oldest readings. Call flush, raise queue_bytes, or free space")

    def flush(self) -> bool:
        """Enrols if necessary, and sends the queue. Returns True if every reading was accepted.

        Otherwise it logs why, and the readings stay queued, except any that the server can never accept.
        """
        if 0 <= _ms_between(self._pause[0], _ticks_ms()) < self._pause[1]:
            return False
        self._pause = (0, 0)
        try:
            is_complete = self._enrol_and_send()
        except _FlushError as error:
            return self._fail(str(error))
        except OSError as error:
            return self._fail(f"cannot read {self._path}.queue ({error}). Check the disk")
        if self._failure is not None:
            self._log("recovered")
            self._failure = None
        has_lost = self._queue.has_lost
        self._queue.has_lost = False
        return is_complete and not has_lost

    def _fail(self, cause: str) -> bool:
        if cause != self._failure:
            self._log(f"{cause}. Readings stay queued.")
        self._failure = cause
        return False

    def _enrol_and_send(self) -> bool:
        if "api_key" in self._store.state:
            try:
                return self._send_queue()
            except _KeyRefusedError:
                state = self._store.state
                is_spent = _derive_api_key(self._token, self._id, state["key"]) == state["api_key"]
                if is_spent or not _is_token(self._token):
                    raise
            self._store.write(self._store.state, ".old")
            self._log(f"the key was refused, so the device enrols with its new token. {self._path}.old has the old key")
            self._store.state = {}
            self._pause = (0, 0)
        self._enrol()
        return self._send_queue()

    def _warn(self, message: str, subject: "str | None" = None) -> None:
        """At most once a minute for each subject."""
        now = _ticks_ms()
        self._logged = {key: at for key, at in self._logged.items() if 0 <= _ms_between(at, now) < 60_000}
        if (subject or message) not in self._logged:
            self._logged[subject or message] = now
            self._log(message + ".")

    def _signing_key(self) -> "_BuiltInKey | _OpenSslKey":
        key = self._store.state["key"]
        if key not in self._keys:
            secret = int(key, 16)
            try:
                self._keys = {key: _BuiltInKey(secret) if _MICROPYTHON else _OpenSslKey(secret)}
            except ImportError:
                self._log('using the slower built-in signer, which is not constant-time: install "cryptography"')
                self._keys = {key: _BuiltInKey(secret)}
        return self._keys[key]

    def _ask_time(self) -> "tuple[int, int, int]":
        reply = self._server.request("/v1/time")
        found = re.search(_SERVER_TIME, reply.text)
        if reply.status != 200 or found is None:
            raise self._refusal(reply)
        server = int(found.group(1)) * _SECOND + int((found.group(2) + "000000")[:6])
        return self._server.sent_at, server, self._clock.local()

    def _refusal(self, reply: _Reply) -> _FlushError:
        """Explains a reply, and pauses for as long as it calls for."""
        problem = reply.fields.get("problem", reply.fields)
        code = problem.get("code")
        retry_after = reply.headers.get("retry-after", "")
        pause_s = int(retry_after) if retry_after.isdigit() else 0
        if code in _FIXES:
            pause_s = _REFUSAL_WAIT_S
            text = f"refused ({code}). " + _FIXES[code].format(state=self._store.path)
        elif reply.status >= 500 or reply.status in (408, 429):
            text = f"{self._server.url} is busy or down (HTTP {reply.status})"
        elif 300 <= reply.status < 400 and "//" in reply.headers.get("location", ""):
            address = reply.headers["location"].split("/v1/")[0]
            text = f"{self._server.url} redirects to {address}. If that is your Telltale, pass it as the address"
        elif code == "nonce-too-old":
            text = "refused (nonce-too-old), as just after a restore of the server. Keep calling flush"
        elif code in (None, "not-found"):
            text = f"{self._server.url} is not Telltale's address for telemetry (HTTP {reply.status}). Check the port"
        else:
            first = (problem.get("errors") or [problem])[0]
            text = f"refused ({code}): {first.get('detail') or problem.get('title')}".rstrip(".")
        # A proxy's maintenance page must not silence a sensor for hours.
        self._pause = (_ticks_ms(), min(pause_s, 86_400 if code else _REFUSAL_WAIT_S) * 1000)
        if code == "timestamp-skew":
            self._clock.distrust()
        return _KeyRefusedError(text) if _FIXES.get(code) == _START_AGAIN else _FlushError(text)

    def _enrol(self) -> None:
        if "unconfirmed" in self._store.state and self._confirm_enrolment():
            return
        token = self._token
        if not _is_token(token):
            raise _FlushError("an enrolment token is needed: te_ and 43 characters. Add the device in the console")
        created = self._clock.unix(self._ask_time) // _SECOND
        # The server has just answered, so an ESP32's radio is on, which its random numbers need.
        secret = self._store.state.get("key") or hex(int.from_bytes(os.urandom(40), "big") % (_N - 1) + 1)[2:]
        may_be_enrolled = "unconfirmed" in self._store.state
        self._store.save(secret, unconfirmed=_derive_api_key(token, self._id, secret))
        key = self._signing_key()
        public_key = _base64url(b"\x04" + _bytes_of(*key.public_point()))
        claim = [_base64url(_sha256(token.encode())), self._id, _KEY_ID, public_key, str(created)]
        proof = key.sign(("telltale-enrolment-v1\nPOST\n/v1/enrolments\n" + "\n".join(claim)).encode())
        fields = {
            "token": token,
            "device_id": self._id,
            "key_id": _KEY_ID,
            "public_key": public_key,
            "created": created,
            "signature": _base64url(proof),
            "api_key_seed": _api_key_seed(secret),
        }
        reply = self._server.request("/v1/enrolments", "Content-Type: application/json\r\n", json.dumps(fields))
        if reply.fields.get("state") == "done":
            self._finish_enrolment()
        elif reply.fields.get("state") == "pending":
            location = reply.headers.get("location", "")
            self._store.note(secret, unconfirmed=self._store.state["unconfirmed"], pending=location)
            raise _FlushError(_PENDING)
        else:
            if reply.code in _FIXES and not may_be_enrolled:
                self._store.note(secret)
            raise self._refusal(reply)

    def _confirm_enrolment(self) -> bool:
        """Whether an earlier request, which was pending or got no reply, has succeeded."""
        if self._store.state.get("pending"):
            reply = self._server.request(self._store.state["pending"])
            if reply.fields.get("state") == "pending":
                raise _FlushError(_PENDING)
            if reply.fields.get("state") == "refused":
                self._store.note(self._store.state["key"])
                raise self._refusal(reply)
        # The server checks the API key and the signature before it refuses an empty pack.
        reply = self._post([], self._store.state["unconfirmed"])
        if reply.code == "unauthorized":
            return False
        if reply.code != "schema-invalid":
            raise self._refusal(reply)
        self._finish_enrolment()
        return True

    def _finish_enrolment(self) -> None:
        self._store.note(self._store.state["key"], api_key=self._store.state["unconfirmed"])
        self._log(f"enrolled as {self._id}; the key is in {self._path}")

    def _post(self, readings: "list[_Reading]", api_key: str) -> _Reply:
        # An earlier run with a faster clock may have used higher nonces.
        for lead_s in (0, 2, 32, 512):
            created, microseconds = divmod(self._clock.unix(self._ask_time), _SECOND)
            self._nonce = max(self._nonce + 1, ((created + lead_s) << 20) + microseconds)
            header = {
                "alg": "ES256",
                "kid": f"{self._id}/{_KEY_ID}",
                "created": created,
                "nonce": str(self._nonce),
                "cty": "application/senml+json",
                "typ": "telemetry",
            }
            envelope = _base64url(json.dumps(header).encode()) + "." + _base64url(_senml_pack(readings))
            envelope += "." + _base64url(self._signing_key().sign(envelope.encode()))
            headers = f"X-API-Key: {api_key}\r\nContent-Type: application/jose\r\n"
            reply = self._server.request("/v1/telemetry", headers, envelope)
            if reply.code not in ("nonce-too-old", "replay-detected"):
                break
        return reply

    def _send_queue(self) -> bool:
        is_complete = True
        size = _PACK_BYTES
        while not self._queue.is_empty():
            self._clock.unix(self._ask_time)
            try:
                readings, position = self._queue.take(size)
                is_complete = self._send(readings) and is_complete
            except MemoryError:
                # Otherwise a backlog would stop a small board again after every restart.
                if size == 0:
                    raise
                readings = []
                size //= 2
                continue
            self._queue.remove(position)
            if self._queue.overflowed > self._queue.reported_overflow:
                self._queue.reported_overflow = self._queue.overflowed
                self.add("queue_dropped", self._queue.reported_overflow, "count")
        return is_complete

    def _send(self, readings: "list[_Reading]") -> bool:
        """One bad reading makes the server refuse a pack, so this drops the bad ones and sends the others."""
        is_complete = True
        while readings:
            reply = self._post(readings, self._store.state["api_key"])
            if reply.status == 202 and "accepted" in reply.fields:
                break
            if reply.code != "schema-invalid":
                raise self._refusal(reply)
            is_complete = False
            errors = reply.fields["errors"]
            causes = {int(each["pointer"].split("/")[1]): each["detail"] for each in errors if each["pointer"]}
            if not causes:
                # The refusal is about a whole metric, so try one at a time.
                metric = readings[0][2]
                others = [each for each in readings if each[2] != metric]
                if others:
                    self._send([each for each in readings if each[2] == metric])
                    readings = others
                    continue
                causes = {index: errors[0]["detail"] for index in range(len(readings))}
            for index, cause in causes.items():
                name = readings[index][2].split('"')[3]
                reason = cause[len(name) + 2 :] if cause.startswith(name + ": ") else cause
                self._warn(f"dropped a reading of {name}: {reason}", readings[index][2])
            readings = [each for index, each in enumerate(readings) if index not in causes]
        return is_complete
