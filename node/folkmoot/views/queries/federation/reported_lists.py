"""Let a member answer with a list on a node that lacks the log of the council that asks, such as her own laptop.

Her commune's teller reports the question together with the operation that opened it. That operation's id is what her
answer names, so the teller cannot change the title, the options or their order.
"""

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.formats.parsing.opened_ballots import list_candidates, opens_election
from folkmoot.formats.parsing.post_marks import PostElection, parse_post_mark
from folkmoot.views.messages.ballots.opener_choices import describe_post_election
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballots import build_ballot_question
from folkmoot.views.queries.federation.list_routes import ListRoute
from folkmoot.views.schemas.asked import AnswerRoute, AskedItem
from folkmoot.views.schemas.ballots import QuestionAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Envelope, decode_envelope


def build_answer_route(service: CouncilSource, route: ListRoute, through: str | None = None) -> AnswerRoute:
    """Return a route for the API. It names the parent from which `find_own_seat_answer` leads to all the others.

    through: a middle tier that only takes advice, and has to come first.
    """
    question = build_ballot_question(service, route.origin, PeopleNames(service, route.origin), route.ballot)
    return AnswerRoute(through or format_operation_id(route.parents[-1].id), question, route.is_tallied)


def add_opening(service: CouncilSource, route: ListRoute, answer: AnswerRoute) -> AnswerRoute:
    """Return a route as a teller reports it."""
    envelope = service.find_envelope(route.origin.id, route.ballot.id)
    return answer if envelope is None else replace(answer, opening=envelope.encode())


def check_reported_list(home: Council, item: AskedItem) -> AskedItem | None:
    """Return a reported item with its opening's title. None unless its route fits that, and begins at `home`."""
    route = item.route
    if route is None or route.opening is None or route.parent not in map(format_operation_id, home.head.parents):
        return None
    try:
        envelope = decode_envelope(route.opening)
        body = parse_body(envelope.operation)
    except Malformed:
        return None
    if format_operation_id(envelope.operation.id) != item.id or not isinstance(body, OpenBallot):
        return None
    election = parse_post_mark(body, envelope.parts())
    if not _is_same_question(route.question, body, election):
        return None
    if election is not None:
        item = _name_post(item, election.post)
    title = _read_text(envelope, body.title)
    return replace(item, title=title, options=route.question.options, route=replace(route, opening=None))


def _name_post(item: AskedItem, post: str) -> AskedItem:
    """Return an item whose text begins by naming the signed post, whatever the teller has reported."""
    sentence = describe_post_election(post, TERMINAL_LANGUAGE)
    reported = (item.text or "").removeprefix(sentence).strip()
    return replace(item, text=f"{sentence}\n\n{reported}".strip())


def _is_same_question(shown: QuestionAnswer, body: OpenBallot, election: PostElection | None) -> bool:
    """Compare all but the names of members and communes, which only the roll of the council that asks has."""
    signed = body.question
    terms = (signed.rule, signed.seats, signed.settings, len(signed.options), opens_election(body), False)
    if (shown.rule, shown.seats, shown.settings, len(shown.options), shown.election, shown.round) != terms:
        return False
    if election is not None:
        pairs = zip(shown.options, election.candidates, strict=False)
        return all(option.startswith(f"{one.name} (") for option, one in pairs)
    numbered = [f"{name} (#{number})" for number, name in enumerate(signed.options, 1)]
    return bool(list_candidates(body)) or shown.options in (signed.options, numbered)


def _read_text(envelope: Envelope, index: int) -> str | None:
    content = envelope.contents[index] if index < len(envelope.contents) else None
    return None if content is None else content.data.decode("utf-8", "replace")
