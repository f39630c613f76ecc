"""Work out the answer ballots by which a yes-or-no vote passes down through middle tiers, from `folkmoot/8` on.

An *answer ballot* decides whether a middle tier gives one answer to a vote above, the *question*. Tellers open one for
each choice. In every tier it names the question itself, so a member council's one instruction counts in all of them
(docs/protocol.md, 15.6). Times are in ms.
"""

from collections.abc import Iterator, Mapping
from typing import Final, NamedTuple

from folkmoot.engine.councils.history_index import list_instructing_ballots
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.counting.rules import CountingRule, find_rule
from folkmoot_protocol.time_units import HOUR_MS

TIER_TITLE: Final = "Do we give this answer to the common council's question?"
"""The signed title of an answer ballot. It is the same in all languages, so that a phone can check it."""
TIER_RULE: Final = "majority-absolute/1"
"""Under this rule, two answers cannot both win, and no one has to vote again when another is proposed."""
ANSWER_MARGIN_MS: Final = 36 * HOUR_MS
"""The time left for counting and delivering an answer, in which a teller may sleep for a night (answer_votes.js)."""
REPORT_MARGIN_MS: Final = 600_000
"""The shortest time for which an answer ballot runs, whatever the charter's notice.

Tellers count only the reports of seats that arrive before the deadline. Each of them writes those that are missing, at
the latest after an eighth of the time that is left.
"""


class DueAnswer(NamedTuple):
    """An answer ballot that the tellers of `council` have to open.

    source: the ballot of `parent` that it leads to: the question, or the parent's answer ballot on the same choice.
    """

    council: bytes
    parent: bytes
    question: bytes
    choice: str
    deadline: int
    source: bytes

    @property
    def effect(self) -> Instruct:
        """The instruction that it would give."""
        return Instruct(self.parent, self.question, [(1, 1, self.choice)])


def passes_questions(council: Council) -> bool:
    """Return whether a council's tellers open answer ballots. Without endorsement, its delegates decide alone."""
    return council.charter.behaviour.tellers_start_answers and council.head.refers


def shares_debate(council: Council) -> bool:
    """Return whether a council lets the members of its member councils read its debate."""
    return council.charter.visibility in ("seats", "public")


def list_whole_answers(ballot: Ballot) -> tuple[str, ...]:
    """Return the choices of a yes-or-no vote, the one in favour first. Empty for any other ballot."""
    rule = find_rule(ballot.body.question.rule)
    if ballot.endorsing or ballot.body.hidden or not isinstance(rule, CountingRule):
        return ()
    return rule.answers


def read_instruction(ballot: Ballot) -> Instruct | None:
    """Return the instruction that a ballot would give, whatever its terms. None for a relay, or any other ballot."""
    effect = ballot.body.effect
    if ballot.endorsing or effect is None or effect.get("kind") != "instruct":
        return None
    instruction = read_effect(effect)
    return instruction if isinstance(instruction, Instruct) else None


def read_tellers_answer(ballot: Ballot) -> Instruct | None:
    """Return the effect of an answer ballot that a teller opened, or None for any other ballot."""
    return read_instruction(ballot) if ballot.opener is None else None


def can_count(council: Council, ballot: Ballot) -> bool:
    """Return whether a ballot has a result, or can still get one."""
    return bool(ballot.certified) or not (
        ballot.refused() or ballot.withdrawn() or ballot.epoch < council.head.replaced
    )


def list_tellers_answers(council: Council, question: bytes) -> list[Ballot]:
    """List the answer ballots on a question that a council's tellers opened, and that have a result or can get one."""
    ballots = list_instructing_ballots(council, question)
    return [one for one in ballots if one.opener is None and can_count(council, one)]


def list_accepted_answers(council: Council, question: bytes) -> list[Ballot]:
    """List those of `list_tellers_answers` that a quorum of tellers has compared with the logs above, and accepted."""
    return [one for one in list_tellers_answers(council, question) if one.accepted()]


def list_following_ballots(council: Council, question: bytes) -> list[Ballot]:
    """List the accepted ballots, whoever opened them, that count the member councils' answers to a question above."""
    ballots = list_instructing_ballots(council, question)
    return [one for one in ballots if one.charter.behaviour.answers_follow_question and one.accepted()]


def compute_last_opening(council: Council, deadline: int) -> int:
    """Return until when a council's tellers accept an answer ballot that ends at `deadline`."""
    return deadline - max(council.charter.durations.notice * 1000, REPORT_MARGIN_MS)


def list_due_answers(
    councils: Mapping[bytes, Council], council: Council, about: bytes | None = None
) -> Iterator[DueAnswer]:
    """Yield the answer ballots that the running ballots of a council's parents call for.

    That includes those that are open already, and those for which it is too late.

    about: the id of a question, to read only the ballots on that. Delegates above can open hundreds of others.
    """
    if not passes_questions(council):
        return
    for id in sorted(council.head.parents & councils.keys()):
        parent = councils[id]
        if not shares_debate(parent):
            continue
        for source in parent.ballot_box.running.values() if about is None else list_running_about(parent, about):
            is_asked = any(voter.seat is not None and voter.person == council.id for voter in source.roll.values())
            if is_asked and source.accepted() and can_count(parent, source):
                deadline = source.body.deadline - ANSWER_MARGIN_MS
                for question, choice in _list_asked_choices(source):
                    if about in (None, question):
                        yield DueAnswer(council.id, id, question, choice, deadline, source.id)


def list_running_about(council: Council, question: bytes) -> list[Ballot]:
    """List a council's running ballots that are this question, or that would instruct its seat on it."""
    running = council.ballot_box.running
    ids = (question, *(one.id for one in list_instructing_ballots(council, question)))
    return [running[id] for id in ids if id in running]


def _list_asked_choices(source: Ballot) -> list[tuple[bytes, str]]:
    """List `(question, choice)` for each answer that the councils below can give through a parent's ballot."""
    instruction = read_instruction(source)
    if instruction is None:
        return [(source.id, choice) for choice in list_whole_answers(source)]
    if source.opener is not None:
        return []  # A delegate's ballot is no question, and no one has compared its words.
    choice = instruction.split[0][2]
    return [(instruction.ballot, choice)] if isinstance(choice, str) else []


def list_answer_deadlines(
    councils: Mapping[bytes, Council], council: Council, parent: bytes, question: bytes, now: int
) -> set[int]:
    """Return the deadlines that tellers accept for a ballot on a council's answer to a question.

    There are several only if the question reaches the parent by several ways. Empty if tellers do not ask about it, or
    it came too late for them: any deadline then serves.
    """
    opened = list_accepted_answers(council, question)
    deadlines = {one.body.deadline for one in opened if (one.body.effect or {})["parent"] == parent}
    for due in list_due_answers(councils, council, question):
        if due.parent == parent and now <= compute_last_opening(council, due.deadline):
            deadlines.add(due.deadline)
    return deadlines


def needs_standard_words(councils: Mapping[bytes, Council], council: Council, effect: Instruct) -> bool:
    """Return whether the councils' answers would count in a new ballot on `effect`, which then needs `TIER_TITLE`.

    Only the parent's log is read, since tellers may have no other. If the question is not in it, the proposed choices
    show whether it is a yes-or-no vote.
    """
    if not council.charter.behaviour.answers_follow_question or not council.head.seats:
        return False
    proposed = [effect]
    if (parent := councils.get(effect.parent)) is not None:
        if (question := parent.ballot_box.ballots.get(effect.ballot)) is not None:
            return bool(list_whole_answers(question))
        proposed += filter(None, map(read_instruction, list_instructing_ballots(parent, effect.ballot)))
    choices = [choice for one in proposed for _, _, choice in one.split]
    return any(isinstance(choice, str) for choice in (*choices, *effect.allowed))


def may_name_proposal(councils: Mapping[bytes, Council], council: Council, effect: Instruct, now: int) -> bool:
    """Return whether a ballot with the standard words may name a proposal, since no one could ask without one.

    That is so if the charter requires supporters, and the tellers open no ballots on the question.
    """
    needs_supporters = council.charter.ballots.supporters > 1
    return needs_supporters and not list_answer_deadlines(councils, council, effect.parent, effect.ballot, now)
