"""The RSA key with which the nodes sign their requests to the platform."""

import asyncio
from functools import partial
from typing import Final

from joserfc.jwk import RSAKey

from lms_cluster.classroom.lti.connection import encrypted_key
from lms_cluster.node.replication import Proposer, Reader
from protos.command_pb2 import Command, StoreLtiKey
from raft.runtime.secret import ClusterSecret

BITS: Final = 2048


class ToolKey:
    """The first node that needs the key makes it. It is stored encrypted, so the log and backups do not
    reveal it."""

    def __init__(self, reader: Reader, proposer: Proposer, secret: ClusterSecret) -> None:
        self._reader = reader
        self._proposer = proposer
        self._secret = secret
        self._loading = asyncio.Lock()
        self._key: RSAKey | None = None

    async def get(self) -> RSAKey:
        """Returns the private key, which has a `kid`. Raises LmsError if a new key cannot be stored."""
        async with self._loading:
            self._key = self._key or await self._load()
        return self._key

    async def _load(self) -> RSAKey:
        secret_id, password = self._secret.sign("lti key id"), self._secret.sign("lti key password")
        stored = partial(encrypted_key, secret_id)
        if not self._reader.read_now(stored):
            new = await asyncio.to_thread(RSAKey.generate_key, BITS)
            data = StoreLtiKey(secret_id=secret_id, encrypted=new.as_pem(private=True, password=password))
            await self._proposer.propose_own(Command(store_lti_key=data))
        key = RSAKey.import_key(self._reader.read_now(stored), {"alg": "RS256", "use": "sig"}, password)
        key.ensure_kid()
        return key
