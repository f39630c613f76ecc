"""The record of a host name that a gateway has lent to a group's web server."""

import msgspec

from folkmoot.support.peer_addresses import Address


class NameLease(msgspec.Struct, frozen=True):
    """A host name that a gateway has lent to this web server.

    peer, port: the key and the port of the gateway's node.
    name: the host name, with a port unless it is 443.
    """

    peer: bytes
    port: int
    name: str
    receipt: bytes = b""
    """The gateway's proof that the name belongs to this hall, in case the gateway loses its own record.

    A gateway is a public server through which phones reach halls, the web servers of groups.
    """
    domain: str = ""
    """The gateway's domain if the hall's name belongs to the group itself.

    Empty if it is below the gateway's domain. A gateway is a public server through which phones reach halls, the web
    servers of groups.
    """
    former: "NameLease | None" = None
    """The gateway that served this name before.

    Phones still connect through it until the change of the DNS records has reached them all.
    """
    is_meeting: bool = False
    """Whether the name is only a meeting point for nodes, without a certificate and without pages."""

    @property
    def is_own(self) -> bool:
        """Whether the name is lent to this node, and not only shared with it."""
        return bool(self.receipt) or not self.is_meeting

    @property
    def host(self) -> str:
        """The leased host name without its port."""
        return self.name.partition(":")[0]

    @property
    def label(self) -> str:
        """The name under which the gateway has registered this web server.

        That is only the subdomain, or the whole host name if the domain belongs to the group itself.
        """
        return self.host if self.domain else self.name.partition(".")[0]

    @property
    def phone_port(self) -> int:
        """The gateway's port to which phones connect."""
        return int(self.name.partition(":")[2] or 443)

    @property
    def gateway_address(self) -> Address:
        """The address of the gateway's node. It is a DNS name in the gateway's domain, so that the gateway can move."""
        return Address("dns", f"gate.{self.domain or self.host.partition('.')[2]}", self.port, self.peer)
