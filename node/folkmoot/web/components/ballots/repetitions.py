"""Prefill the form for a new ballot or proposal from an earlier one, such as last year's, if it can be repeated."""

from typing import Final, NamedTuple
from urllib.parse import urlencode

from folkmoot.engine.councils.passed_questions import can_count
from folkmoot.engine.councils.post_elections import list_post_elections, read_post_election
from folkmoot.formats.parsing.elections import NO_ONE, count_ticks
from folkmoot.formats.parsing.ignored_settings import drop_ignored_settings
from folkmoot.formats.parsing.opened_ballots import opens_ranked_election
from folkmoot.support.name_matching import normalized_name
from folkmoot.views.messages.discussion.attachments import (
    attachment_text,
    list_attached_files,
    list_ballot_files,
    proposal_title,
)
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.phrases import format_task
from folkmoot.views.pending.ballots import list_allowed_openers
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.motions.committee_elections import find_election, read_subject
from folkmoot.views.queries.motions.group_seats import GroupSeats
from folkmoot.views.schemas import FileAnswer, ProposalAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.web import hooks
from folkmoot.web.components.motions.committees import is_in_committee
from folkmoot.web.hooks import ElectionDefaults, FormDefaults
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Elect
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_FORM_RULES: Final = frozenset(
    {
        "majority-simple/1",
        "approval/1",
        "schulze-winning/1",
        "score/1",
        "equal-shares-cost/1",
        "equal-shares-cost-add1-utilitarian/1",
    }
)
"""The counting rules that the form for a new vote offers, or offered for budgets before it spent what is left."""


class RepeatedFiles(NamedTuple):
    """The files of an earlier ballot or proposal, to be attached again when a member repeats it.

    version: the id of the ballot or proposal version to which they are attached.
    """

    version: str
    files: list[FileAnswer]


def find_ballot_repetition(visit: Visit, ballot: Ballot, answer: BallotAnswer) -> str | None:
    """Return the path of a prefilled form that asks the question of an earlier ballot again.

    None if the form cannot reproduce the ballot, because it had an automatic effect or used a counting rule that the
    form lacks. Also None if the reader may not open ballots.
    """
    body = ballot.body
    question = answer.question
    if body.effect is not None or body.committee is not None or body.endorses is not None or question.round:
        return None
    if read_post_election(visit.service, ballot):  # `find_second_round` offers that.
        return None
    if question.rule not in _FORM_RULES or question.seats > 1 or not answer.title:
        return None
    return (
        f"{visit.path}/new?what=vote&again={answer.ballot}" if visit.me in list_allowed_openers(visit.council) else None
    )


def find_second_round(visit: Visit, ballot: Ballot, answer: BallotAnswer) -> str | None:
    """Return the path of the form that repeats an ended election among its leaders, for as long as a seat is empty.

    None for other ballots, and if the reader may not open that election.
    """
    council = visit.council
    committee = ballot.body.committee
    effect = read_effect(ballot.body.effect)
    if answer.brief is None or (role := _find_role(visit, ballot, answer)) is None:
        return None
    seats = _count_seats(visit, ballot, role)
    if committee is not None:
        standing = find_election(visit.service, council, visit.names, committee, role)
        is_offered = is_in_committee(visit, committee) and (standing is None or len(standing.winners) < seats)
    elif effect is None:
        is_offered = visit.me in list_allowed_openers(council) and not _has_later_election(visit, ballot, role)
    else:
        holders = council.coming().offices.get(effect.office, ()) if isinstance(effect, Elect) else ()
        is_offered = visit.me in list_allowed_openers(council) and len(holders) < seats
    if not is_offered or len(set(answer.brief.elected) - {NO_ONE, answer.question.options[-1]}) >= seats:
        return None
    return f"{visit.path}/new?" + urlencode({"again": answer.ballot, "committee": committee or ""})


def _has_later_election(visit: Visit, ballot: Ballot, post: str) -> bool:
    """Return whether an election to this post ends after `ballot`, and has a result or can still get one."""
    return any(
        normalized_name(election.post) == normalized_name(post)
        and other.body.deadline > ballot.body.deadline
        and can_count(visit.council, other)
        for other, election in list_post_elections(visit.service, visit.council)
    )


def _find_role(visit: Visit, ballot: Ballot, answer: BallotAnswer) -> str | None:
    """Return the role that an election fills, or None unless the form for a new vote can open such an election."""
    if not (answer.question.election or opens_ranked_election(ballot.body)) or isinstance(ballot, ItemBallot):
        return None
    if ballot.body.committee is not None:
        return read_subject(answer.title)
    if election := read_post_election(visit.service, ballot):
        return election.post
    effect = read_effect(ballot.body.effect)
    return format_task(effect.office, visit.names.language) if isinstance(effect, Elect) else None


def _count_seats(visit: Visit, ballot: Ballot, role: str) -> int:
    """Return how many seats an election should fill. A group can have more than the ballot offered."""
    seats = GroupSeats(visit.service, visit.council, visit.names).map_seats(role)
    return seats.get(ballot.body.committee or "", ballot.body.question.seats)


def _list_leaders(answer: BallotAnswer, seats: int) -> list[str]:
    """List one candidate more than there are seats, and all who tie with the last. Without a count, list all.

    Any winners are among them, since a new election replaces the whole result.
    """
    votes = count_ticks(answer.result.result if answer.result else None)
    if not votes:
        return list(answer.question.options[:-1])
    fewest = min(one.yes for one in votes[: seats + 1])
    return [answer.question.options[one.option] for one in votes if one.yes >= fewest]


def find_proposal_repetition(visit: Visit, proposal: ProposalAnswer, *, is_rule: bool) -> tuple[str, str] | None:
    """Return a link to the form that proposes the same text again, as (label, path).

    None for open proposals, rules in force, reports that close the accounts, and proposals with an app.

    is_rule: whether the proposal sets a rule, as opposed to a one-off task.
    """
    language = get_reader(visit).language
    faults = visit.service.faults
    if (
        proposal.state == "open"
        or proposal.closes is not None
        or not proposal.title
        or (is_rule and proposal.adopted is not None)
    ):
        return None
    version = find_current_text(
        visit.council, visit.council.discussion.proposals[parse_operation_id(proposal.proposal)]
    ).version
    link = hooks.find_repetition_link.find(faults, visit, version.id)
    if link is not None:
        return link[0], f"{visit.path}/{link[1]}"
    if any(hooks.list_openable_files.collect(faults, visit, version.id)):
        return None
    return language.gettext("Propose the same again"), f"{visit.path}/new?what=proposal&again={proposal.proposal}"


def prefill_again(visit: Visit, id: str) -> FormDefaults:
    """Return the initial content of the form that repeats an earlier vote or proposal, whose id is `id`."""
    proposal = visit.council.discussion.proposals.get(parse_operation_id(id))
    if proposal is not None:
        version = find_current_text(visit.council, proposal).version
        title = proposal_title(visit.service, visit.council, proposal, version) or ""
        text = attachment_text(visit.service, visit.council, version.id, version.body.text) or ""
        return FormDefaults(title, "" if text == title else text)
    ballot = ballots.get_ballot(visit.council, parse_operation_id(id))
    answer = ballots.build_ballot_answer(visit.service, visit.council, ballot, voter=ballots.NO_VOTER)
    settings = drop_ignored_settings(ballot.body.question).settings
    costs = settings.get("costs")
    budget = settings.get("budget", "")
    options = answer.question.options
    lines = options if costs is None else [f"{name} = {cost}" for name, cost in zip(options, costs, strict=True)]
    if answer.secret:
        visibility = "secret"
    elif answer.hidden:
        visibility = "hidden"
    else:
        visibility = ""
    if (role := _find_role(visit, ballot, answer)) is not None:
        seats = _count_seats(visit, ballot, role)
        election = ElectionDefaults(role, _list_leaders(answer, seats), seats)
        if post := read_post_election(visit.service, ballot):
            leaders = (one for one, name in zip(post.candidates, options, strict=False) if name in election.candidates)
            people = tuple((one.name, format_operation_id(one.commune)) for one in leaders)
            election = ElectionDefaults(role, [], seats, people)
        return FormDefaults(answer.title or "", answer.text or "", sees=visibility, election=election)
    return FormDefaults(
        answer.title or "", answer.text or "", "\n".join(lines), answer.question.rule, str(budget), visibility
    )


def find_repeated_files(visit: Visit, id: str) -> RepeatedFiles:
    """Return the attachments of an earlier ballot or proposal, for the form with which a member repeats it.

    For a proposal, they are those of its text.

    id: the id of that ballot or proposal.
    """
    proposal = visit.council.discussion.proposals.get(parse_operation_id(id))
    if proposal is None:
        ballot = parse_operation_id(id)
        return RepeatedFiles(id, list_ballot_files(visit.service, visit.council, ballot))
    version = find_current_text(visit.council, proposal).version
    files = list_attached_files(visit.service, visit.council, version.id, version.body.files or ())
    return RepeatedFiles(format_operation_id(version.id), files)
