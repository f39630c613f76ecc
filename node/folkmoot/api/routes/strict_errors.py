"""Let clients choose how the API reports an operation that it did not accept.

By default the HTTP status is 200, and the answer's `state` says what happened. With the header
`Prefer: handling=strict` (RFC 7240), it is 4xx.
"""

from typing import Annotated

from litestar.params import HeaderParameter

PreferHeader = Annotated[
    str | None,
    HeaderParameter(
        name="Prefer",
        description="With `handling=strict`, an operation that was not accepted is an error (4xx). Otherwise, the status is 200, and `state` says what happened.",
    ),
]


def prefers_strict(prefer: str | None) -> bool:
    """Return whether the `Prefer` header has `handling=strict`, which asks for refusals as HTTP errors."""
    preferences = (item.partition(";")[0] for item in (prefer or "").split(","))
    return any(item.replace('"', "").replace(" ", "").lower() == "handling=strict" for item in preferences)
