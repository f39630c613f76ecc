"""The code by which a federation's founder tells an applicant from an impostor.

A council's id is not enough, because its founder or a former teller can sign another history for it. The code names
the last epoch in which the council joined the parent or got other tellers. That epoch fixes all earlier ones,
and only the present tellers can add to it. Ordinary decisions leave the code as it is.
"""

from folkmoot.views.messages.phrases import format_epoch_code
from folkmoot_protocol.council.council import Council


def find_own_code(council: Council, parent: bytes) -> str | None:
    """Return the code of a council's application to `parent`, or None unless it has decided to join."""
    if parent not in council.head.parents:
        return None
    links = council.branch.links
    for link in reversed(links[1:]):
        before = links[link.number - 1]
        is_rescue = any(entry.get("by") == "members" for entry in link.effects)
        joins = any(entry["kind"] == "join" and entry["parent"] == parent for entry in link.effects)
        tellers, former = ({(one.key, one.node) for one in epoch.tellers} for epoch in (link, before))
        if joins or is_rescue or tellers != former:
            return format_epoch_code(link.digest)
    return None
