"""Client tokens, which a gateway sends to a group's web server in place of the phones' IP addresses."""

from hashlib import blake2b
from ipaddress import ip_address, ip_network
from secrets import token_bytes
from typing import Final

TOKEN_LENGTH: Final = 16
"""The length, in characters, of a token that stands for a phone's IP address."""


class ClientTokens:
    """Random tokens that stand for IP addresses. All devices of a household have the same token.

    They let a hall count failed attempts without learning where its members are.
    """

    def __init__(self) -> None:
        self.renew()

    def renew(self) -> None:
        """Give every IP address a new pseudonym (token), so that no one can link the old ones to an address."""
        self._key = token_bytes(16)

    def get_token(self, address: str) -> str:
        """Return the pseudonym (token) that the gateway sends to a group's web server in place of a phone's IP address.

        All IPv6 addresses of a /64 network, which is one household, share a token.
        """
        ip = ip_address(address.partition("%")[0])
        ip = getattr(ip, "ipv4_mapped", None) or ip
        client = str(ip) if ip.version == 4 else str(ip_network((ip, 64), strict=False))
        return blake2b(client.encode(), digest_size=TOKEN_LENGTH // 2, key=self._key).hexdigest()
