"""Decide whether a voter can say yes in a running ballot. Drafts, forms and hints all ask here."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.ballot_question import describe_answer_format, get_rule
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import KeyCheck, check_ballot_keys
from folkmoot.views.queries.motions.former_holders import brings_someone_back
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.voting.ballot import Ballot


def check_yes(service: CouncilSource, council: Council, ballot: Ballot) -> KeyCheck:
    """Return what speaks against a yes: that it would bring someone back, or the teller keys that it would appoint.

    Such a ballot stays open, because the rules count the yeses that it has, and members must be able to outvote them.
    """
    if ballot.endorsing or not brings_someone_back(council, read_effect(ballot.body.effect), ballot.id):
        return check_ballot_keys(service, council, ballot)
    refusal = audience_language(service).gettext(
        "You cannot say yes: this would undo a recall or a replacement that was decided after the vote started. Earlier yes votes still count, unless they are changed."
    )
    return KeyCheck([refusal], is_contradicted=True, rule="motion-lapsed")


def describe_possible_answers(service: CouncilSource, council: Council, ballot: Ballot) -> str:
    """Return a hint on how to answer a ballot, such as `yes | no | abstain`, without a yes that would be refused."""
    question = build_shown_question(PeopleNames(service, council), ballot)
    answers = get_rule(question).answers
    if answers and ballot.final is None:
        return " | ".join(check_yes(service, council, ballot).list_allowed(answers))
    return describe_answer_format(question, len(ballot.roll))
