"""The code of an application, as the parent computes it. `queries/federation/applicant_codes.py` has the reasons."""

from collections.abc import Mapping

from folkmoot.views.messages.phrases import format_epoch_code
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.carried_epochs import CarriedEpochPool
from folkmoot_protocol.council.federation.seats import find_applicant
from folkmoot_protocol.light_client.epoch_link import EpochLink


def find_application_code(council: Council, application: bytes) -> str | None:
    """Return the code of an application in a council's log, or None unless it is pending."""
    state = council.pending()
    seated = find_applicant(state, application)
    return None if seated is None else compute_pool_code(state.carried[application], seated, council.id)


def compute_pool_code(pool: CarriedEpochPool, seated: EpochLink, parent: bytes) -> str:
    """Return the code of the application that has these epochs.

    seated: the epoch with which the seat would begin. If the pool has several histories, the code is of that one.
    """
    links = {id: link for id, (link, _) in pool.links.items()}
    history = pool.ahead(seated) if seated.digest in links else pool
    newest = min((links[id] for id in history.links), key=lambda link: (-link.number, link.digest), default=seated)
    return compute_applicant_code(links, newest, parent)


def compute_applicant_code(links: Mapping[bytes, EpochLink], last: EpochLink, parent: bytes) -> str:
    """Return the code of an application that ends with the epoch `last`.

    links: the application's epochs, by digest.
    """
    while (before := links.get(last.previous)) is not None:
        if parent not in before.parents or last.by_members or set(last.tellers) != set(before.tellers):
            break
        last = before
    return format_epoch_code(last.digest)
