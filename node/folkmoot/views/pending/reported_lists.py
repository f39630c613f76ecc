"""Inbox items for the votes above that only a teller can report, because this node lacks their council's log."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.pending.list_questions import ASKS_US
from folkmoot.views.pending.registry import load_item_kinds
from folkmoot.views.queries.federation.asked import AskTeller, fetch_reported_lists
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot.views.schemas.asked import AskedItem
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


async def fetch_reported_turns(
    service: CouncilSource, ask: AskTeller | None, home: Council, me: bytes
) -> list[TurnAnswer]:
    """List the reported votes that the member `me` has yet to answer with a list. Empty if no teller is connected."""
    if me not in home.head.list_voters():
        return []
    items = await fetch_reported_lists(service, ask, home)
    return [_build_turn(home, one) for one in items if _is_asked(home, one, me)]


def _is_asked(home: Council, item: AskedItem, me: bytes) -> bool:
    if item.route is None or item.answer_time is None:
        return False
    key = parse_operation_id(item.route.parent), parse_operation_id(item.id)
    has_answered = any(me in group for group in home.count_answers(*key).groups.values())
    return not has_answered and own_instruction(home, *key) is None


def _build_turn(home: Council, item: AskedItem) -> TurnAnswer:
    assert item.route is not None
    assert item.answer_time is not None
    kind = load_item_kinds()["instruct"]
    how = item.route.question.how
    return TurnAnswer(
        kind="instruct",
        urgency=kind.urgency,
        council=format_operation_id(home.id),
        council_name=collapse_spaces(home.charter.name),
        id=item.id,
        title=item.title,
        words=item.council_name,
        who=None,
        time=0,
        until=item.answer_time.end,
        agree=None,
        needed=None,
        how=how,
        says=ASKS_US,
        can=list(kind.can),
        page=kind.page.format(id=item.id),
        command=collapse_spaces(kind.command.format(id=item.id, how=how)),
        section="waiting",
    )
