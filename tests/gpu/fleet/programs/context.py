"""A context on the first visible GPU, through the driver's own library."""

import ctypes


class Context:
    def __init__(self) -> None:
        self._library = ctypes.CDLL("libcuda.so.1")
        handle = ctypes.c_void_p()
        self.call("cuInit", 0)
        self.call("cuDevicePrimaryCtxRetain", ctypes.byref(handle), 0)
        self.call("cuCtxSetCurrent", handle)

    def call(self, name: str, *arguments: object) -> None:
        if code := getattr(self._library, name)(*arguments):
            raise RuntimeError(f"{name} answered {code}")
