"""The code of an application, as the parent computes it. `queries/federation/applicant_codes.py` has the reasons."""

from collections.abc import Mapping

from node.views.messages.phrases import format_epoch_code
from protocol.light_client.epoch_link import EpochLink


def compute_applicant_code(links: Mapping[bytes, EpochLink], last: EpochLink, parent: bytes) -> str:
    """Return the code of an application that ends with the epoch `last`.

    links: the application's epochs, by digest.
    """
    while (before := links.get(last.previous)) is not None:
        if parent not in before.parents or last.by_members or set(last.tellers) != set(before.tellers):
            break
        last = before
    return format_epoch_code(last.digest)
