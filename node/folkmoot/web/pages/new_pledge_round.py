"""The form for a new pledge round, a ballot that asks members how much money or time they can give."""

from datetime import date
from typing import Annotated, Literal

import msgspec
from litestar import Response, get, post
from litestar.params import FromQuery, JSONBody

from folkmoot.errors import Refused
from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot.formats.parsing.whole_amounts import parse_needs, parse_whole_amount
from folkmoot.views.queries.councils import count_voters
from folkmoot.web.components.ballots.pledge_rounds import build_follow_up, build_own_share
from folkmoot.web.components.ballots.secret_votes import SecrecyOptions, get_secrecy_options
from folkmoot.web.error_messages import describe_refusal
from folkmoot.web.pages.new_ballot_or_proposal import can_open_ballot, suggest_ballot_deadlines
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.tellers.ballot_question import BallotQuestion

Visibility = Literal["all", "hidden", "secret"]


class PledgeRoundInput(msgspec.Struct, frozen=True):
    """The form input for a pledge round, a ballot that asks members how much money or time they can give.

    needs: the amounts that the council needs to raise, as they were typed, one per line.
    secret: whether the ballot is secret.
    parts: among how many shares the cost is divided, such as 40 vegetable boxes. Empty for one share per member.
    days: the first and the last day of the work, if the round asks for hours.
    """

    needs: Annotated[list[Annotated[str, msgspec.Meta(max_length=300)]], msgspec.Meta(max_length=20)]
    secret: bool
    parts: Annotated[str, msgspec.Meta(max_length=20)] = ""
    days: tuple[date, date] | None = None


@get("/c/{council:str}/needed", sync_to_thread=False)
def show_new_pledge_round(
    visit: VisitDependency, after: FromQuery[str | None] = None, above: FromQuery[str | None] = None
) -> Response[str]:
    """Show the form for a pledge round, which asks every member what they can give.

    after: the id of an earlier round to repeat.
    above: the id of a parent council's round that the new one answers.
    """
    charter = visit.council.charter
    head = visit.council.head
    deadlines, default_deadline = suggest_ballot_deadlines(visit)
    secrecy = get_secrecy_options(visit)
    draft = None
    if after:
        draft = build_follow_up(visit, after)
    elif above:
        draft = build_own_share(visit, above)
    return render_page(
        visit,
        "new_pledge_round.html",
        "proposals",
        instead=describe_obstacle(visit),
        ends=deadlines,
        usual=default_deadline,
        soon=not charter.durations.notice,
        quorum=charter.ballots.quorum.needed(count_voters(visit.council)),
        seated=any(member.seat is not None for member in head.members.values()),
        allowing=secrecy,
        sees=_get_default_visibility(visit, secrecy),
        filled=draft,
    )


def describe_obstacle(visit: Visit) -> str | None:
    """Return why the reader cannot open a ballot that asks for pledges, as a sentence to show. None if they can."""
    language = get_reader(visit).language
    rules = visit.council.charter.ballots
    if visit.council.head.forming:
        return describe_refusal("ballot-forming", language)
    if not can_open_ballot(visit):
        return describe_refusal("ballot-opener" if rules.supporters <= 1 else "ballot-supporters", language)
    return describe_refusal("need-weights", language) if rules.classes is not None else None


def _get_default_visibility(visit: Visit, options: SecrecyOptions) -> Visibility | None:
    """Return who sees the pledged amounts by default in a new pledge round, or None if the author has to choose.

    That is `secret` if the council has secret ballots, and otherwise `hidden` (until the round ends). It is None if
    secret ballots are enabled but not ready, or if other councils are members.
    """
    if any(member.seat is not None for member in visit.council.head.members.values()):
        return None  # Councils can only instruct their delegates if everyone sees the amounts.
    if options.secrecy is None or not options.secrecy.on:
        return "hidden"
    return "secret" if options.secrecy.ready else None


@post("/c/{council:str}/needed", status_code=200, sync_to_thread=False)
def draft_pledge_question(visit: VisitDependency, data: JSONBody[PledgeRoundInput]) -> BallotQuestion:
    """Build the question of a ballot that asks members how much money or time they can give, from the form input."""
    head = visit.council.head
    if visit.council.charter.ballots.classes is not None:
        raise Refused("need-weights", "Votes have different weights here.")
    needs = parse_needs([line for line in data.needs if line.strip()])
    parts = parse_whole_amount(data.parts) or None if data.parts.strip() else None
    return build_pledge_question(needs, len(head.members), data.secret, parts, data.days)


ROUTES = [show_new_pledge_round, draft_pledge_question]
