"""The form for a new ballot or proposal: three fields with good defaults, and a description of what will happen."""

from datetime import UTC, datetime, timedelta, tzinfo
from typing import Any, Final, NamedTuple

from litestar import Response, get, post
from litestar.params import FromQuery

from folkmoot.engine.councils.notice_margin import get_notice_margin
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.formats.parsing.durations import EVENING
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.yes_no_options import load_answer_words
from folkmoot.views.messages.discussion.attachments import attachment_text, list_attached_files, proposal_title
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.members.consequences import list_quorum_warnings
from folkmoot.views.pending.ballots import list_allowed_openers
from folkmoot.views.queries.ballots.handovers import describe_second_answer, list_awaiting_proposals
from folkmoot.views.queries.ballots.post_drafts import list_post_names
from folkmoot.views.queries.ballots.secret_ballots import build_secrecy_answer
from folkmoot.views.queries.councils import count_voters
from folkmoot.views.queries.discussion.discussion_period import build_discussion_end
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses, find_proposed_matter, is_reserved
from folkmoot.views.queries.federation.vote_time import find_vote_time
from folkmoot.views.schemas import FileAnswer, PersonAnswer
from folkmoot.views.schemas.votes import SecrecyAnswer
from folkmoot.web import hooks
from folkmoot.web.components.ballots.pledge_rounds import FollowUpDraft, build_follow_up
from folkmoot.web.components.ballots.repetitions import RepeatedFiles, find_repeated_files, prefill_again
from folkmoot.web.components.ballots.result_reasons import prefill_rest
from folkmoot.web.components.ballots.secret_votes import SecrecyOptions, get_secrecy_options
from folkmoot.web.components.discussion.change import ChangeView, build_quick_change
from folkmoot.web.components.discussion.previews import PreviewRequest, build_first_preview
from folkmoot.web.components.discussion.talks import TalkText, build_talk_heading, get_talk, read_talk
from folkmoot.web.components.federation.matters import build_draft_matter_field, describe_scope
from folkmoot.web.components.motions.committees import build_committee_roles, get_asked_committee, prefill_election
from folkmoot.web.components.motions.offices import list_candidates, list_office_choices
from folkmoot.web.components.successors import prefill_old_texts
from folkmoot.web.error_messages import describe_refusal
from folkmoot.web.hooks import FormDefaults
from folkmoot.web.pages.proposal_editor import render_new_proposal
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.teller_tasks.tiers_notice import compute_shortest_vote, waits_for_tiers
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import DAY_MS, DAY_SECONDS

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


class _VotedText(NamedTuple):
    """The version of a proposal that a member wants to put to a vote.

    holds: the id of the decided version that it would replace, or empty.
    obstacle: why it cannot be put to a vote, or empty.
    warning: why it may be better not to, or empty.
    change: what the voters will be shown.
    """

    proposal: str
    version: str
    address: str
    author: PersonAnswer
    title: str | None
    text: str | None
    files: list[FileAnswer]
    matter: str
    holds: str
    obstacle: str
    warning: str
    change: ChangeView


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
    text: FromQuery[str | None] = None,
    talk: FromQuery[str | None] = None,
    old: FromQuery[str | None] = None,
    committee: FromQuery[str] = "",
    role: FromQuery[str] = "",
    handed: FromQuery[str] = "",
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
    text: with `about`, the id of the version to put to a vote; by default the proposal's text.
    talk: the id of a talk from which the proposal is made.
    old: the id of another council, whose texts the proposal repeats.
    committee: the name of one of the reader's committees, which then votes alone. It cannot adopt a proposal.
    role: the role for which to prefill an election.
    handed: the id of a proposal that was left to the committee; by default the only one that awaits its vote.
    """
    if old is not None:
        return render_new_proposal(
            visit, filled=prefill_old_texts(visit, old), preview=None, text=None, talk=None, is_task=False, instead=None
        )
    charter = visit.council.charter
    head = visit.council.head
    reader = get_reader(visit)
    voted = None if about is None else _find_voted_text(visit, about, text)
    discussion_end = (
        None
        if voted is None
        else build_discussion_end(visit.hall.local, visit.council, parse_operation_id(voted.proposal)).at
    )
    asked = get_asked_committee(visit, committee) if committee and voted is None else None
    # A committee asks no communes, and these approve an adopted text later.
    is_exempt = asked is not None or (voted is not None and head.refers)
    deadlines, default_deadline = suggest_ballot_deadlines(visit, is_exempt=is_exempt)
    obstacle = None  # why the ballot form is not available to someone who asked for it
    if what == "vote" and voted is None and (head.forming or not (asked or can_open_ballot(visit))):
        if head.forming:
            obstacle = "forming"
        elif charter.ballots.supporters <= 1:
            obstacle = describe_refusal("ballot-opener", reader.language)
        else:
            obstacle = describe_refusal("ballot-supporters", reader.language)
    files: RepeatedFiles | TalkText | None = None if again is None else find_repeated_files(visit, again)
    if talk is None:
        defaults = _build_form_defaults(visit, what, after, given, quick, rule, again, rest)
    else:
        defaults, files = _prefill_from_talk(visit, talk)
    if voted is None and (what != "vote" or obstacle):
        filled = defaults or FormDefaults("")
        is_task = bool(quick or after)
        # An idea that people have answered is finished, so it opens with the preview.
        written = PreviewRequest(collapse_spaces(filled.title), filled.text.strip())
        preview = build_first_preview(written) if quick and written.title and not obstacle else None
        return render_new_proposal(
            visit, preview=preview, filled=filled, text=files, talk=talk, is_task=is_task, instead=obstacle
        )
    is_new_vote = voted is None and defaults is None
    handed_text = _find_handed_text(visit, committee, handed) if asked and is_new_vote and not role else None
    election = defaults.election if isinstance(defaults, FormDefaults) else None
    return render_page(
        visit,
        "new_ballot_or_proposal.html",
        "proposals",
        it=voted,
        handed=handed_text,
        text=files,
        matters=voted and build_draft_matter_field(visit.council, parse_operation_id(voted.proposal)),
        scope=describe_scope(visit, "" if voted is None else voted.matter),
        **(_build_election_fields(visit, committee) if is_new_vote or election else {"candidates": []}),
        is_new_vote=is_new_vote,
        ripe=discussion_end if discussion_end is not None and discussion_end > reader.now else None,
        ends=deadlines,
        others=hooks.list_vote_ends.collect(visit.service.faults, visit, _find_shortest_offer(visit, is_exempt)),
        usual=default_deadline,
        answer_words=load_answer_words(),
        vote_time=None if asked else find_vote_time(visit.service, visit.council),
        drafted_at=reader.now,
        quorum=charter.ballots.quorum.needed(asked.voters if asked else count_voters(visit.council)),
        committee=asked,
        election=election or prefill_election(visit, committee, role),
        few=[] if asked else [warning.words for warning in list_quorum_warnings(visit.council, visit.names)],
        seated=any(member.seat is not None for member in head.members.values()),
        endorsed=charter.endorsement is not None,
        allowing=SecrecyOptions(None, None)
        if asked and not asked.allows_secrecy
        else get_secrecy_options(visit, in_committee=bool(asked)),
        filled=defaults,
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
        return hooks.prefill_form.find(visit.service.faults, visit, quick, what)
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


def _find_voted_text(visit: Visit, about: str, text: str | None) -> _VotedText:
    """Return the version `text` of the proposal `about`, or else its text. Raises `AccessDenied` if there is none."""
    service = visit.service
    council = visit.council
    gettext = get_reader(visit).language.gettext
    proposal = council.discussion.proposals.get(parse_operation_id(about))
    if proposal is None or (text is not None and parse_operation_id(text) not in proposal.versions):
        raise AccessDenied
    version = (
        find_current_text(council, proposal).version if text is None else proposal.versions[parse_operation_id(text)]
    )
    id = format_operation_id(version.id)
    adopted = council.head.adopted.get(proposal.id)
    words = attachment_text(service, council, version.id, version.body.text)
    obstacle = ""
    if is_reserved(council, proposal.id):
        obstacle = gettext("Only an assembly can change this.")
    elif all(version.id not in one.ids for one in ProposalStatuses(service, council, visit.names).list_open(proposal)):
        obstacle = gettext("This text is no longer open, so it cannot be put to a vote.")
    elif words is None:
        obstacle = gettext("This has not arrived yet.")
    change = build_quick_change(visit, version.id)
    return _VotedText(
        about,
        id,
        f"{visit.path}/operations/{id}/contents/{version.body.text}",
        change.author,
        proposal_title(service, council, proposal, version),
        words,
        list_attached_files(service, council, version.id, version.body.files or ()),
        find_proposed_matter(council, proposal, version.id),
        "" if adopted is None else format_operation_id(adopted.version),
        obstacle,
        describe_second_answer(service, council, proposal, get_reader(visit).language),
        change,
    )


def _find_handed_text(visit: Visit, committee: str, wanted: str) -> _VotedText | None:
    """Return the text on which a committee has yet to vote. wanted: its proposal's id, needed if there are several."""
    ids = [format_operation_id(one.id) for one in list_awaiting_proposals(visit.service, visit.council, committee)]
    matches = [id for id in ids if wanted in ("", id)]
    if len(matches) != 1:
        return None
    text = _find_voted_text(visit, matches[0], None)
    return None if text.obstacle else text


def _prefill_from_talk(visit: Visit, id: str) -> tuple[FormDefaults, TalkText | None]:
    """Return the initial values and the files of a proposal that is made from a talk. Hidden words are not copied."""
    talk = get_talk(visit, id)
    if build_talk_heading(visit, talk).state != "shown":
        return FormDefaults("", sources=(id,)), None
    text = read_talk(visit, talk)
    return FormDefaults(text.title or "", text.text or "", sources=(id,)), text


def _build_election_fields(visit: Visit, committee: str) -> dict[str, Any]:
    """Return the template variables for an election: the people who can be elected, the offices and their holders."""
    council = visit.council
    offices = list_office_choices(visit)
    language = get_reader(visit).language
    candidates = list_candidates(visit)
    asks_communes = not committee and bool(council.head.seats)
    communes = [link.council for link in council.head.seats.values()] if asks_communes else []
    return {
        "candidates": candidates,
        "communes": {format_operation_id(id): visit.names.council(id) for id in communes},
        "posts": list_post_names(visit.service, council) if asks_communes else [],
        "offers_ranking": asks_communes,
        "offices": offices,
        "reserved": [name for name in offices.holders if name in council.head.reserved and council.charter.assembly],
        "holders": {name: language.format_list([one.name for one in held]) for name, held in offices.holders.items()},
        **(build_committee_roles(visit, committee) if committee else {}),
    }


def can_open_ballot(visit: Visit) -> bool:
    """Return whether the reader may open a ballot alone.

    Some charters require several supporters, or only let the holders of an office open ballots.
    """
    return visit.me in list_allowed_openers(visit.council)


def find_appointment_deadline(visit: Visit) -> int | None:
    """Return the end (ms) of the vote by which a federation fills a role or a committee. None if a motion does that.

    Communes can instruct their delegates in a vote, but have no say in such a motion.
    """
    head = visit.council.head
    return suggest_ballot_deadlines(visit)[1] if head.seats and not head.forming and can_open_ballot(visit) else None


def _find_shortest_offer(visit: Visit, is_exempt: bool) -> int:
    """Return the shortest time to vote that a form offers, in seconds."""
    council = visit.council
    if is_exempt or not waits_for_tiers(council):
        return council.charter.durations.notice
    time = find_vote_time(visit.service, council)
    return max(compute_shortest_vote(council), 0 if time is None else time.least // 1000)


def suggest_ballot_deadlines(visit: Visit, *, is_exempt: bool = False) -> tuple[list[int], int]:
    """Return the result of `suggest_deadlines` for a new ballot in this council.

    Above the second tier, the default leaves time for the tiers below to answer.

    is_exempt: whether tellers require no time for these tiers in this ballot.
    """
    reader = get_reader(visit)
    shortest = _find_shortest_offer(visit, is_exempt)
    ends, end = suggest_deadlines(reader.now, shortest, reader.language.zone, get_notice_margin(visit.council.charter))
    time = find_vote_time(visit.service, visit.council)
    if time is None:
        return ends, end
    earliest = max(end, reader.now + time.days * DAY_MS)
    if ends[-1] < earliest:  # A tier below has a long notice.
        ends += suggest_deadlines(reader.now, time.days * DAY_SECONDS, reader.language.zone)[0]
    return ends, next(one for one in ends if one >= earliest)


def suggest_deadlines(now: int, notice: int, zone: tzinfo | None, margin: int = 0) -> tuple[list[int], int]:
    """Return the times at which a ballot can end, in ms, and the default one.

    These are tonight if the charter allows it, the evenings of a week, and then Sundays. The default is the first
    Sunday that is at least a day away.

    notice: the shortest time to vote, in seconds.
    margin: the time that the default leaves beyond that, in seconds; at most a day.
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
    soonest = max(local_now + timedelta(days=1), earliest + timedelta(seconds=margin))
    sunday = next(
        evening
        for evening in (*week, week[0] + timedelta(days=7))
        if evening.weekday() == _SUNDAY and evening.astimezone(zone) >= soonest
    )
    deadlines = [
        *tonight,
        *week,
        *(later for weeks in range(_LATER_SUNDAYS) if (later := sunday + timedelta(weeks=weeks)) > week[-1]),
    ]
    return sorted({round(deadline.timestamp() * 1000) for deadline in deadlines}), round(sunday.timestamp() * 1000)


ROUTES = [show_form, get_secrecy_keys]
