"""Recognise a middle tier's helper ballots, so that lists can show the vote above in their place.

A yes in the helper ballot on the answer "no" means no. Shown as a question, it would reverse what people said.
"""

from collections.abc import Iterable

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS, format_choice
from folkmoot.views.messages.federation.answer_title import read_tier_instruction
from folkmoot.views.messages.federation.passed_words import find_passed_title
from folkmoot.views.messages.federation.waiting_effects import describe_ballot_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas.ballots import VoteAbove
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted, read_decision
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.tellers.ballot_question import check_choice


def is_helper_ballot(service: CouncilSource, council: Council, ballot: Ballot) -> bool:
    """Return whether a ballot only offers one answer to a vote above. One with other terms or words stands alone."""
    return read_tier_instruction(service, council, ballot) is not None


def names_helper_ballot(service: CouncilSource, council_id: bytes, ballot_id: bytes) -> bool:
    """Return `is_helper_ballot` for the ids in an instruction. False if that ballot is not here."""
    council = service.councils.get(council_id)
    if council is None or ballot_id not in council.ballot_box.ballots:
        return False
    return is_helper_ballot(service, council, council.ballot_box.ballots[ballot_id])


def is_losing_answer(service: CouncilSource, council: Council, ballot: Ballot) -> bool:
    """Return whether a counted ballot is a helper ballot that did not pass. Only the answer that won is a decision."""
    has_passed = ballot.final is not None and is_decision_adopted(read_decision(ballot.final.record))
    return not has_passed and is_helper_ballot(service, council, ballot)


def find_question_id(service: CouncilSource, council: Council, ballot: Ballot) -> bytes:
    """Return the id of the vote above for a helper ballot, and its own id for any other."""
    instruction = read_tier_instruction(service, council, ballot)
    return ballot.id if instruction is None else instruction.ballot


def keep_one_per_question(service: CouncilSource, council: Council, ballots: Iterable[Ballot]) -> list[Ballot]:
    """Return these ballots with only the first helper ballot for each vote above."""
    kept = dict[bytes, Ballot]()
    for ballot in ballots:
        kept.setdefault(find_question_id(service, council, ballot), ballot)
    return list(kept.values())


def find_readable_vote(service: CouncilSource, instruction: Instruct) -> Ballot | None:
    """Return the vote that a helper ballot's effect answers, if it is here and the tiers below may read it."""
    origin = service.councils.get(instruction.parent)
    if origin is None or origin.charter.visibility == "members":
        return None
    return origin.ballot_box.ballots.get(instruction.ballot)


def describe_vote_above(service: CouncilSource, council: Council, ballot: Ballot) -> VoteAbove | None:
    """Describe the vote above and the answer that a helper ballot stands for. None for other ballots."""
    instruction = read_tier_instruction(service, council, ballot)
    if instruction is None:
        return None
    names = PeopleNames(service, council)
    language = names.language
    choice = instruction.split[0][2] if len(instruction.split) == 1 else None
    title = find_passed_title(service, council.id, instruction.ballot)
    title = title or language.gettext("A vote in %(name)s", name=names.council(instruction.parent))
    answer = None
    if (above := find_readable_vote(service, instruction)) is not None:
        origin = service.councils[above.council]
        title = describe_ballot_title(service, origin, above) or title
        if check_choice(above.body.question, choice) is None:
            answer = format_choice(build_shown_question(PeopleNames(service, origin), above), choice, language)
    elif isinstance(choice, str) and choice in ANSWER_LABELS:
        answer = language.gettext(ANSWER_LABELS[choice])
    if answer is None:
        label = language.gettext("One possible answer to “%(title)s”", title=title)
    else:
        label = language.gettext("The answer “%(answer)s” to “%(title)s”", answer=answer, title=title)
    return VoteAbove(format_operation_id(instruction.ballot), title, answer, label)


def format_helper_choice(offered: str, choice: object, language: Language) -> str | None:
    """Say what a vote in a helper ballot means for the vote above. None if it takes no side.

    offered: the answer that the ballot offers, in words.
    """
    if choice in ("yes", "agree"):
        return offered
    if choice in ("no", "disagree", "block"):
        return language.gettext("Not for “%(answer)s”", answer=offered)
    return None
