"""The councils for which a delegate's node needs a reading pass, and how far it has got."""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.reading_pass import MAX_LIFETIME_MS, ReadingPass
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas.reading_passes import ReadingAnswer, ReadingState
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_did_key, format_node_key, format_operation_id


def list_readings(service: CouncilSource, person: bytes | None, only: bytes | None = None) -> Iterator[ReadingAnswer]:
    """Yield a row for each mandate in a council that does not list this node.

    person, only: the delegate and the council that she represents, or None for all.
    """
    for child, id, mandate in service.own_passes.list_mandates():
        if only not in (None, child.id):
            continue
        delegate, device = mandate.delegates[0]
        parent = service.councils.get(id)
        # A seat's tellers are listed there as soon as it is granted.
        is_teller = any(teller.node == service.node for teller in child.head.tellers)
        if person not in (None, delegate) or is_teller or (parent is not None and parent.entitled(service.node)):
            continue
        names = PeopleNames(service, child)
        own = service.own_passes.find(id, device)
        state = _find_state(service, child, own)
        issued = max(service.clock(), own.issued + 1 if own else 0)
        yield ReadingAnswer(
            council=format_operation_id(id),
            name=names.council(id),
            child=format_operation_id(child.id),
            child_name=names.council(child.id),
            person=format_did_key(delegate),
            device=format_did_key(device),
            node=format_node_key(service.node),
            state=state,
            message=_describe(service, names, child, id, state),
            issued=issued,
            until=min(mandate.until, issued + MAX_LIFETIME_MS),
        )


def _find_state(service: CouncilSource, child: Council, own: ReadingPass | None) -> ReadingState:
    if own is None or own.until < service.clock():
        return "needed"
    answers = service.own_passes.answers.get(own.council, {})
    parent = service.councils.get(own.council)
    verdicts = set(answers.values())
    witnesses = {answers[teller.node] for teller in child.head.tellers if teller.node in answers}
    if "replaced" in witnesses:
        return "refused"
    has_copy = parent is not None and own.signer in parent.head.devices_ever
    if has_copy and ("ok" in verdicts or not verdicts):
        return "reading"
    return "outdated" if witnesses == {"outdated"} and "asked" not in verdicts else "waiting"


def _describe(service: CouncilSource, names: PeopleNames, child: Council, id: bytes, state: ReadingState) -> str:
    language = names.language
    council = names.council(id)
    if state == "reading":
        return language.gettext("You have allowed a copy of the records of %(council)s here.", council=council)
    if state == "outdated":
        answers = service.own_passes.answers[id]
        outdated = [names.computer(one.node) for one in child.head.tellers if answers.get(one.node) == "outdated"]
        return language.gettext(
            "The records of %(council)s cannot reach you until %(child)s upgrades Folkmoot on a counting computer: %(computers)s.",
            council=council,
            child=names.council(child.id),
            computers=language.format_list(outdated),
        )
    if state == "waiting":
        return language.gettext(
            "Waiting for the records of %(council)s. %(child)s has to be a member there, and one of its counting computers has to be on.",
            council=council,
            child=names.council(child.id),
        )
    if state == "refused":
        return language.gettext(
            "Your key has allowed other computers to read %(council)s instead. If that was not you, ask to be recalled.",
            council=council,
        )
    return language.gettext("The records of %(council)s are only sent here if you allow it.", council=council)
