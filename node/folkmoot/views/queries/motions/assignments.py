"""Look up which members have taken on carrying out a council's decision, by when, and what progress they report."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import is_decision_in_force
from folkmoot.views.schemas.annotations import UndertakingAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Assignment
from folkmoot_protocol.council.operations.annotations import Classify, Undertake
from folkmoot_protocol.ids import Membership, format_operation_id


def get_assignment(council: Council, decision: bytes) -> Assignment:
    """Return who carries out a decision, and what they last reported.

    decision: a ballot, or the adopted version of a text. If a ballot adopted the text, both ids have the same
        assignment. It continues when a later version replaces the text, unless the work was done by then.
    """
    roll = council.head.members
    subjects = set[bytes]()
    for ids in _list_subjects(council, decision):
        report = council.annotations.undertaking(*subjects, roll=roll).word
        if report is not None and isinstance(report.body, Undertake) and report.body.stands == "done":
            subjects = set()
        subjects |= ids
    return council.annotations.undertaking(*subjects, roll=roll)


def build_assignment_answer(
    service: CouncilSource, council: Council, names: PeopleNames, decision: bytes
) -> UndertakingAnswer | None:
    """Build the API's answer about who carries out a decision, by when, and how far they are.

    Returns None if no one has taken on the work or reported on it, or if the decision is not in force.
    """
    if not _is_in_force(council, decision):
        return None
    assignment = get_assignment(council, decision)
    people = [names.person(member) for member in assignment.people if member in council.head.members]
    report = assignment.word
    if report is None:
        return UndertakingAnswer(people, None, None, None, None, None, None) if people else None
    body = report.body
    assert isinstance(body, Undertake)
    return UndertakingAnswer(
        people=people,
        by=body.by,
        again=body.again,
        stands=body.stands,
        text=attachment_text(service, council, report.id, body.text),
        teller=names.person(report.author),
        word=format_operation_id(report.id),
    )


def list_assigned_decisions(council: Council) -> list[bytes]:
    """List the ids of the decisions in force that someone was assigned to carry out.

    For an adopted text this is the id of its version in force, and for any other decision the id of its ballot.
    """
    decisions = set[bytes]()
    for subject in council.annotations.undertaken:
        ballot = council.ballot_box.ballots.get(subject)
        version = subject if ballot is None else ballot.adopts
        if version is not None:
            text = council.head.in_force(council.discussion.proposal_of.get(version, b""))
            decisions.update(() if text is None else (text.version,))
        elif ballot is not None and is_decision_in_force(council, ballot):
            decisions.add(subject)
    return sorted(decisions)


def _is_in_force(council: Council, decision: bytes) -> bool:
    """Return whether a decision is in force now.

    decision: the id of a ballot, or of a version of a proposal.
    """
    ballot = council.ballot_box.ballots.get(decision)
    head = council.head
    version = decision if ballot is None else ballot.adopts
    if version is None:
        return ballot is not None and is_decision_in_force(council, ballot)
    proposal = council.discussion.proposal_of.get(version, b"")
    adoptions = (head.adopted.get(proposal), head.in_force(proposal))
    return any(adoption is not None and adoption.version == version for adoption in adoptions)


def list_contributors_since(council: Council, decision: bytes, since: int) -> frozenset[Membership]:
    """Return the members who commented on a decision or its progress since `since`, in ms by their own clocks.

    Setting the decision's label ("rule" or "to do") does not count, since the author of a proposal does that.
    """
    subjects = set[bytes]().union(*_list_subjects(council, decision))
    discussion = council.discussion
    contributions = [
        (annotation.author, annotation.time)
        for annotation in council.annotations.about(*subjects)
        if not isinstance(annotation.body, Classify)
    ]
    contributions += [
        (discussion.remarks[id].author, discussion.remarks[id].time)
        for subject in subjects
        for id in discussion.thread.get(subject, ())
    ]
    return frozenset(author for author, time in contributions if time >= since)


def _list_subjects(council: Council, decision: bytes) -> list[set[bytes]]:
    """Return all ids under which members may have recorded work on a decision.

    For an adopted text there is one set for each version that led to it, the earliest first, with the ids of the
    version and of the ballots to adopt it. For any other decision there is one set, with the id of its ballot.
    """
    ballots = council.ballot_box.ballots
    version = ballots[decision].adopts if decision in ballots else decision
    if version not in council.discussion.proposal_of:
        return [{decision}]
    versions = council.discussion.proposals[council.discussion.proposal_of[version]].versions
    subjects = []
    while version in versions:
        subjects.append({version, *council.ballot_box.adopting.get(version, ())})
        version = versions[version].replaces
    return subjects[::-1]
