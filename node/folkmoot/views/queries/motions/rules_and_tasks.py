"""Tell decisions that set a lasting rule from decisions that are tasks to carry out.

Members classify a decision with the operation `talk.rule`.
"""

from collections.abc import Iterator

from folkmoot.views.messages.motions.frozen_labels import find_rule_label
from folkmoot.views.queries.ballots.ballot_results import is_decision_in_force
from folkmoot.views.queries.motions.assignments import get_assignment, list_assigned_decisions
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.annotations import Undertake
from folkmoot_protocol.ids import Membership


def find_subject(council: Council, decision: bytes) -> bytes:
    """Return the id of the proposal whose text a decision adopted, or the id of the ballot if it adopted no text.

    Members refer to this id when they mark the decision as a lasting rule or as a task (the operation `talk.rule`).

    decision: the id of the adopted version, or of the ballot.
    """
    ballot = council.ballot_box.ballots.get(decision)
    version = decision if ballot is None else ballot.adopts
    return decision if version is None else council.discussion.proposal_of.get(version, decision)


def is_rule(council: Council, subject: bytes) -> bool | None:
    """Return True if members marked a proposal or a ballot as a lasting rule, False if as a task, and otherwise None.

    subject: the id of the proposal or the ballot.
    """
    if not council.annotations.classified[subject]:
        return None
    if council.annotations.classified[subject] > 1:
        return find_rule_label(council, subject).rule
    # Lists ask this for every decision, and a single label counts whether it is frozen or not.
    classification = council.annotations.classification(subject, get_author(council, subject))
    return None if classification is None else classification[1]


def get_author(council: Council, subject: bytes) -> Membership | None:
    """Return who opened a proposal or a ballot.

    subject: the id of the proposal or the ballot.
    """
    ballot = council.ballot_box.ballots.get(subject)
    return council.discussion.proposals[subject].author if ballot is None else ballot.opener


def list_rules(council: Council) -> list[bytes]:
    """List the decisions in force that are rules, by the id of the adopted version or of the ballot."""
    return [id for id in _list_classified_decisions(council) if is_rule(council, find_subject(council, id))]


def list_open_tasks(council: Council) -> list[bytes]:
    """List the decisions that still have to be carried out, by the id of the adopted version or of the ballot.

    These are the unfinished decisions that members marked as tasks. A decision that is marked neither as a task nor as
    a lasting rule is included if it is assigned to a current member, or has a deadline.
    """
    classified = list(_list_classified_decisions(council))
    tasks = [id for id in classified if is_rule(council, find_subject(council, id)) is False]
    for id in list_assigned_decisions(council):
        if is_rule(council, find_subject(council, id)) is None:
            assignment = get_assignment(council, id)
            statement = None if assignment.word is None else assignment.word.body
            has_deadline = isinstance(statement, Undertake) and statement.by is not None
            if has_deadline or not council.head.members.keys().isdisjoint(assignment.people):
                tasks.append(id)
    return [id for id in tasks if not _is_done(council, id)]


def _is_done(council: Council, decision: bytes) -> bool:
    statement = get_assignment(council, decision).word
    return statement is not None and isinstance(statement.body, Undertake) and statement.body.stands == "done"


def _list_classified_decisions(council: Council) -> Iterator[bytes]:
    """Yield the decisions in force that a member has marked either as a lasting rule or as a task.

    Each is given as the id of the adopted version of a text, or of the ballot.
    """
    for subject in sorted(council.annotations.classified):
        ballot = council.ballot_box.ballots.get(subject)
        proposal = council.discussion.proposals.get(subject)
        if proposal is not None:
            text = council.head.in_force(subject)
            if text is not None and proposal.versions[text.version].body.text not in council.erased(text.version):
                yield text.version
        elif ballot is not None and ballot.adopts is None and is_decision_in_force(council, ballot):
            yield subject
