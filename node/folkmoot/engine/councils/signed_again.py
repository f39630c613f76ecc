"""Read which operations were lost in a restore or a rescue, and which ones their authors signed in their place."""

from typing import Final

import msgspec

from folkmoot.engine.councils.visitor_view import CouncilSource

SIGNED_AGAIN_FACT: Final = "signed again "


def load_signed_again(service: CouncilSource, council: bytes) -> dict[str, str]:
    """Return old id -> new id (hex) for the operations that were lost, and that their authors have signed again."""
    stored = service.load_fact(SIGNED_AGAIN_FACT + council.hex())
    return {} if stored is None else msgspec.json.decode(stored, type=dict[str, str])
