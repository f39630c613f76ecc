"""The form for a new ballot or proposal: three fields with good defaults, and a description of what will happen."""

from datetime import UTC, datetime, timedelta, tzinfo
from typing import Final

from litestar import Response, get, post
from litestar.params import FromQuery

from node import features
from node.api.messages.consequences import list_quorum_warnings
from node.api.messages.current_text import find_current_text
from node.api.queries import proposals
from node.api.queries.discussion_period import build_discussion_end
from node.api.queries.proposal_status import find_proposed_matter
from node.api.queries.secret_ballots import build_secrecy_answer
from node.api.schemas import ProposalLine
from node.api.schemas.votes import SecrecyAnswer
from node.errors import Refused
from node.features import FormDefaults
from node.i18n.languages import gettext_noop
from node.parsing.durations import EVENING
from node.pending.ballots import list_allowed_openers
from node.web.components.matters import build_matter_field, describe_scope
from node.web.components.pledge_rounds import FollowUpDraft, build_follow_up
from node.web.components.repetitions import find_repeated_files, prefill_again
from node.web.components.result_reasons import prefill_rest
from node.web.components.secret_votes import get_secrecy_options
from node.web.error_messages import describe_refusal
from node.web.rendering import get_reader, render_page
from node.web.visits import Visit, VisitDependency
from protocol.errors import Malformed
from protocol.ids import format_operation_id, parse_operation_id

_SUNDAY: Final = 6
_WRITING_TIME: Final = timedelta(hours=2)
"""Extra time in addition to the charter's notice period, for people who write slowly."""
_SHORT_WRITING_TIME: Final = timedelta(minutes=30)
"""Extra time in addition to the charter's notice period, if that allows ballots that end on the same day."""
_HALF_DAY_SECONDS: Final = 12 * 3600
_TONIGHT_HOURS: Final = (EVENING, 22)
"""The hours at which a ballot can end on the same day."""
_LATER_SUNDAYS: Final = 4
_FIRST_RULES: Final = {"quiet": gettext_noop("Quiet at night"), "guests": gettext_noop("Guests")}
"""Subjects that the page "Decided" suggests for the first rule."""


@get("/c/{council:str}/new", sync_to_thread=False)
def show_form(
    visit: VisitDependency,
    what: FromQuery[str] = "vote",
    about: FromQuery[str | None] = None,
    after: FromQuery[str | None] = None,
    given: FromQuery[int] = 0,
    quick: FromQuery[str | None] = None,
    rule: FromQuery[str | None] = None,
    again: FromQuery[str | None] = None,
    rest: FromQuery[str | None] = None,
) -> Response[str]:
    """Show the form for a new ballot or proposal.

    what: `proposal` or `vote`.
    about: the id of a proposal to put to a vote.
    after: the id of a pledge round (a ballot on how much members can give) whose result the proposal puts into effect.
    given: the index of the suggested text for that proposal.
    quick: the id of an informal question to turn into a decision.
    rule: a key of `_FIRST_RULES`, the subject of a council's first rule.
    again: the id of an earlier ballot or proposal to repeat.
    rest: the id of a budget ballot that has money left over.
    """
    charter, head, reader = visit.council.charter, visit.council.head, get_reader(visit)
    deadlines, default_deadline = suggest_deadlines(reader.now, charter.durations.notice, reader.language.zone)
    line = None if about is None else _find_proposal(visit, about)
    discussion_end = (
        None
        if line is None
        else build_discussion_end(visit.hall.local, visit.council, parse_operation_id(line.proposal)).at
    )
    obstacle = None  # why the ballot form is not available to someone who asked for it
    if what == "vote" and line is None and (head.forming or not can_open_ballot(visit)):
        obstacle = (
            "forming"
            if head.forming
            else describe_refusal(
                "ballot-opener" if charter.ballots.supporters <= 1 else "ballot-supporters", reader.language
            )
        )
    files = None if again is None else find_repeated_files(visit, again)
    defaults = _build_form_defaults(visit, what, after, given, quick, rule, again, rest)
    proposal = None if line is None else visit.council.talk.proposals[parse_operation_id(line.proposal)]
    version = None if proposal is None else find_current_text(visit.council, proposal).version.id
    matter = "" if proposal is None or version is None else find_proposed_matter(visit.council, proposal, version)
    return render_page(
        visit,
        "new_ballot_or_proposal.html",
        "proposals",
        what="vote" if line is not None else "proposal" if head.forming or not can_open_ballot(visit) else what,
        it=line,
        text=files if version is None else format_operation_id(version),
        matter=matter,
        scope=describe_scope(visit, matter),
        matters=build_matter_field(visit),
        ripe=discussion_end if discussion_end is not None and discussion_end > reader.now else None,
        ends=deadlines,
        others=features.collect_from_features(
            visit.service.faults, "pages", "list_vote_ends", visit, charter.durations.notice
        ),
        usual=default_deadline,
        quorum=charter.ballots.quorum.needed(len(head.members)),
        needed=charter.thresholds["adoption"].needed(len(head.members)),
        few=[warning.words for warning in list_quorum_warnings(visit.council, visit.names)],
        forming=head.forming,
        seated=any(member.seat is not None for member in head.members.values()),
        endorsed=charter.endorsement is not None,
        instead=obstacle,
        smallest=charter.size.min,
        may_ask=can_open_ballot(visit),
        allowing=get_secrecy_options(visit),
        filled=defaults,
        follows=what == "proposal" and quick is not None and defaults is not None,
    )


def _build_form_defaults(
    visit: Visit,
    what: str,
    after: str | None,
    text_index: int,
    quick: str | None,
    rule: str | None,
    again: str | None,
    rest: str | None,
) -> FormDefaults | FollowUpDraft | None:
    """Return the values that prefill the form for a new ballot or proposal, or None for an empty form.

    They come from what the member started with, such as an informal question or an earlier ballot to repeat. The
    parameters are those of `show_form`.
    """
    if quick:
        defaults: FormDefaults | None = features.find_in_features(
            visit.service.faults, "pages", "prefill_form", visit, quick, what, expected=(Malformed,)
        )
        return defaults
    if after is not None:
        return build_follow_up(visit, after, text_index)
    if rule in _FIRST_RULES:
        return FormDefaults(get_reader(visit).language.gettext(_FIRST_RULES[rule]))
    if again is not None:
        return prefill_again(visit, again)
    return None if rest is None else prefill_rest(visit, rest)


@post("/c/{council:str}/secrecy", status_code=200, sync_to_thread=False)
def get_secrecy_keys(visit: VisitDependency) -> SecrecyAnswer:
    """Return the tellers' current keys for a new secret ballot.

    The page fetches them again, because the ones that it was loaded with are outdated after a day.
    """
    answer = build_secrecy_answer(visit.service, visit.council)
    if not answer.on:
        raise Refused("secret-rules", "This council does not allow secret votes yet.")
    if not answer.ready:
        raise Refused("secret-keys", "The counting computers are not ready for a secret vote yet.")
    return answer


def _find_proposal(visit: Visit, id: str) -> ProposalLine | None:
    lines = proposals.list_proposals(visit.service, visit.council)
    return next((line for line in lines if line.proposal == id and line.state == "open"), None)


def can_open_ballot(visit: Visit) -> bool:
    """Return whether the reader may open a ballot alone.

    Some charters require several supporters, or only let the holders of an office open ballots.
    """
    return visit.me in list_allowed_openers(visit.council)


def suggest_deadlines(now: int, notice: int, zone: tzinfo | None) -> tuple[list[int], int]:
    """Return the times at which a ballot can end, in ms, and the default one.

    These are tonight if the charter allows it, the evenings of a week, and then Sundays. The default is the first
    Sunday that is at least a day away.

    notice: the shortest time to vote that the charter allows, in seconds.
    """
    local_now = datetime.fromtimestamp(now / 1000, UTC).astimezone(zone)
    earliest = (
        local_now + timedelta(seconds=notice) + (_WRITING_TIME if notice >= _HALF_DAY_SECONDS else _SHORT_WRITING_TIME)
    )
    end = datetime(earliest.year, earliest.month, earliest.day, EVENING, tzinfo=zone)
    nights = [end.replace(hour=hour).astimezone(zone) for hour in _TONIGHT_HOURS]
    tonight = [night for night in nights if earliest <= night and night.date() == local_now.date()]
    if end.astimezone(zone) < earliest:
        end += timedelta(days=1)
    week = [end + timedelta(days=day) for day in range(7)]
    # By default, a ballot that is opened on a Sunday does not end that evening.
    tomorrow = local_now + timedelta(days=1)
    sunday = next(
        evening
        for evening in (*week, week[0] + timedelta(days=7))
        if evening.weekday() == _SUNDAY and evening.astimezone(zone) >= tomorrow
    )
    deadlines = [
        *tonight,
        *week,
        *(later for weeks in range(_LATER_SUNDAYS) if (later := sunday + timedelta(weeks=weeks)) > week[-1]),
    ]
    return sorted({round(deadline.timestamp() * 1000) for deadline in deadlines}), round(sunday.timestamp() * 1000)


ROUTES = [show_form, get_secrecy_keys]
