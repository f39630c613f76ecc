"""Report whether enough members of a council still take part."""

from collections.abc import Iterator

import msgspec

from folkmoot.client.connection import Client
from folkmoot.runtime.maintenance.doctor_findings import build_note_finding, build_ok_finding
from folkmoot.views.schemas.maintenance import Finding
from folkmoot.views.schemas.margin import MarginAnswer


def fetch_margin(client: Client, council: str) -> MarginAnswer | None:
    """Ask the node for a council's margin. None if it has none."""
    answer = client.get(f"/v1/councils/{council}/margin", object)
    return None if answer is None else msgspec.convert(answer, MarginAnswer)


def examine_margin(name: str, margin: MarginAnswer | None) -> Iterator[Finding]:
    """Yield how many members take part, once someone is quiet. Silence proves nothing, so it is never a problem."""
    if margin is None or not margin.quiet:
        return
    message = f"{name}: {margin.active} of {margin.members} took part in the last year; a removal needs {margin.needed['removal']}."
    if margin.state == "fine" and not margin.blocked:
        yield build_ok_finding("margin", message)
        return
    if margin.blocked:
        message += f" Unless others come back, they are not enough for: {', '.join(margin.blocked)}."
    way = (
        "If no one comes back, that page offers to continue in a new council."
        if "removal" in margin.blocked
        else "Remove those who have left: moot remove NAME"
    )
    yield build_note_finding(
        "margin", message, f"Call those who are quiet: the page 'Can we still decide?' lists them. {way}"
    )
