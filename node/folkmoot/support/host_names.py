"""Convert host names that people type, such as `mühle.example`, to the ASCII form that DNS and certificates use."""

import re
from typing import Final

_HOST_IN_ADDRESS: Final = re.compile(r"(?:/dns[46]?/|(?:\w+://)?(?:[^/]*@)?)([^/:?#]{1,253})(?=[/:?#]|\Z)")
_MAX_LABEL: Final = 63
_MAX_NAME: Final = 253
_ASCII_NAME: Final = re.compile(r"[a-z0-9_.-]+")


def encode_host(address: str) -> str:
    """Return an address with its host name in ASCII, as browsers convert it (UTS 46).

    A name that cannot be converted is left as it is, so the caller still has to validate the result.

    address: a host name with or without a port, a URL, an email address or a multiaddr.
    """
    match = None if address.isascii() else _HOST_IN_ADDRESS.match(address)
    if match is None or match[1].isascii():
        return address
    import idna

    # Python's own codec turns "straße" into "strasse", which is another domain. `idna.encode` refuses some names that
    # browsers open.
    try:
        labels = idna.uts46_remap(match[1], std3_rules=False).split(".")
    except idna.IDNAError:
        return address
    if max(map(len, labels)) > _MAX_LABEL or len(".".join(labels)) > _MAX_NAME:
        return address  # DNS has no such name, and the cost of encoding is quadratic.
    name = ".".join(label if label.isascii() else f"xn--{label.encode('punycode').decode()}" for label in labels)
    if not _ASCII_NAME.fullmatch(name):  # Some characters become "/" or "@", which would lead to another host.
        return address
    return address[: match.start(1)] + name + address[match.end(1) :]
