"""Importing this gives the working folder a disk that can fail.

MicroPython gets littlefs with the size of a Pico W's, on an image file. CPython keeps its folder, and gets the system's
limit on file sizes, or loses its permission to write.
"""

import os
import sys

BLOCK_BYTES = 4096
BLOCKS = 212
BLOCK_COUNT_REQUEST = 4
BLOCK_SIZE_REQUEST = 5
EROFS = 30
NOBODY = 65534


class Flash:
    is_protected = False

    def __init__(self, path):
        self.file = open(path, "r+b")  # noqa: SIM115

    def readblocks(self, block, buffer, offset=0):
        self.file.seek(block * BLOCK_BYTES + offset)
        self.file.readinto(buffer)

    def writeblocks(self, block, buffer, offset=0):
        if self.is_protected:
            return -EROFS
        self.file.seek(block * BLOCK_BYTES + offset)
        self.file.write(buffer)
        return 0

    def ioctl(self, request, _):
        return {BLOCK_COUNT_REQUEST: BLOCKS, BLOCK_SIZE_REQUEST: BLOCK_BYTES}.get(request, 0)


if sys.implementation.name == "micropython":
    import vfs

    is_new = "flash.img" not in os.listdir()
    if is_new:
        with open("flash.img", "wb") as image:
            for _ in range(BLOCKS):
                image.write(b"\xff" * BLOCK_BYTES)
    flash = Flash("flash.img")
    if is_new:
        vfs.VfsLfs2.mkfs(flash, readsize=256, progsize=256)
    vfs.mount(vfs.VfsLfs2(flash, readsize=256, progsize=256), "/flash")
    os.chdir("/flash")

    def fill():
        try:
            for _ in range(BLOCKS):
                with open(f"ballast-{len(os.listdir())}", "wb") as file:
                    file.write(bytes(BLOCK_BYTES))
        except OSError:
            pass

    def protect():
        flash.is_protected = True

    def repair():
        flash.is_protected = False
        for name in os.listdir():
            if name.startswith("ballast"):
                os.remove(name)

else:
    import resource

    is_root = os.getuid() == 0

    def fill():
        resource.setrlimit(resource.RLIMIT_FSIZE, (0, resource.RLIM_INFINITY))

    def set_modes(folder, file):
        for name in os.listdir():
            os.chmod(name, file)
        os.chmod(".", folder)

    def protect():
        """Permissions do not bind root, and another user may be unable to import, so the imports come first."""
        if is_root:
            sys.modules["telltale"]._OpenSslKey(1).sign(b"")
            for name in ("fcntl", "encodings.idna"):
                __import__(name)
            os.seteuid(0)
        set_modes(0o555, 0o444)
        if is_root:
            os.seteuid(NOBODY)

    def repair():
        resource.setrlimit(resource.RLIMIT_FSIZE, (resource.RLIM_INFINITY, resource.RLIM_INFINITY))
        if is_root:
            os.seteuid(0)
        set_modes(0o700, 0o600)
