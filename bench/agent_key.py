"""An agent's key and signed requests, as docs/reference/agent-protocol.md describes them."""

import ctypes
import ctypes.util
import hashlib
import json
from collections.abc import Mapping

SODIUM = ctypes.CDLL(ctypes.util.find_library("sodium"))
SODIUM.sodium_init()


class AgentKey:
    def __init__(self, cluster: str, name: str) -> None:
        self.cluster, self.name = cluster, name
        public, self._secret = ctypes.create_string_buffer(32), ctypes.create_string_buffer(64)
        SODIUM.crypto_sign_keypair(public, self._secret)
        self.public = public.raw.hex()

    def message(self, call: str, parameters: Mapping[str, object]) -> bytes:
        text = json.dumps(parameters, sort_keys=True, separators=(",", ":"), ensure_ascii=False)
        return "\0".join(["nexapod/agent/v1", self.cluster, call, text]).encode()

    def authorization(self, call: str, parameters: Mapping[str, object]) -> str:
        message, signature = self.message(call, parameters), ctypes.create_string_buffer(64)
        SODIUM.crypto_sign_detached(signature, None, message, ctypes.c_ulonglong(len(message)),
                                    self._secret)
        return f"Node {self.name}:{signature.raw.hex()}"

    def head_after(self, heartbeat: Mapping[str, object]) -> str:
        return hashlib.sha256(self.message("agent.heartbeat", heartbeat)).hexdigest()
