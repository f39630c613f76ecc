"""The invitation with which a council of councils asks communes to join it."""

from node.api.queries.councils import list_invitation_addresses
from node.i18n.languages import Language
from node.serialization.key_offers import CouncilAddress
from node.web.visits import Visit


def build_council_address(visit: Visit) -> CouncilAddress:
    """Return this council's name and the addresses of its nodes, with which another council can find and join it."""
    council = visit.council
    name = " ".join(council.charter.name.split())
    return CouncilAddress(council.id, name, list_invitation_addresses(visit.service, council, visit.hall.local.network))


def format_invitation(visit: Visit, address: str, language: Language) -> str:
    """Return the text that invites another council to join this one, with instructions and the address.

    address: this council's address, in the form that the other council's pages parse.
    """
    council, names = visit.council, visit.names
    name = " ".join(council.charter.name.split())
    communes = sorted(names.council(link.council) for link in council.head.seats.values())
    if communes:
        opening = language.ngettext(
            "%(communes)s is a member of %(council)s. Will you join us there, to decide together what affects us all?",
            "%(communes)s decide together in %(council)s. Will you join us there, to decide with us what affects us all?",
            len(communes),
            communes=language.format_list(communes),
            council=name,
        )
    else:
        opening = language.gettext(
            "Will you join us in %(council)s, to decide together what affects us all?", council=name
        )
    endorsement_note = language.gettext(
        "What is decided there only comes into force once enough of the communes agree."
    )
    instructions = language.gettext(
        "On your pages, open “Us” and “Decide with other communes”, and paste this whole invitation there."
    )
    purpose = " ".join(council.charter.purpose.split())
    # All members of the other council see the text before the address. Only the recipient sees what follows it.
    parts = [
        opening,
        purpose,
        endorsement_note if council.charter.endorsement is not None else "",
        address,
        instructions,
    ]
    return "\n\n".join(filter(None, parts))


def format_join_reason(address: CouncilAddress, message: str) -> str:
    """Return the reason to store with a motion to join a parent council.

    It consists of the invitation's message and the parent council's address, from which our nodes can fetch its log.
    """
    return f"{message}\n\n{address.text()}".strip()
