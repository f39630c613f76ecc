"""Describe the vote that a council has told its delegate to cast."""

from folkmoot.formats.documents.instruction_text import describe_instruction
from folkmoot.views.messages.ballots.vote_counts import format_choice
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.tellers.ballot_question import check_choice
from folkmoot_protocol.tellers.question_fields import BallotQuestion


def describe_instructed_answer(names: PeopleNames, question: BallotQuestion, instruction: Instruction) -> str:
    """Describe an instruction's answer to a question, such as `yes` or `a split vote`."""
    language = names.language
    if language.is_precise:
        return describe_instruction(question, instruction)
    if len(instruction.choices) > 1 and instruction.split:
        return language.gettext("a split vote")
    if any(check_choice(question, choice) is not None for choice in instruction.choices):
        return language.gettext("an answer that is not on the list")
    return language.join_parts(format_choice(question, choice, language) for choice in instruction.choices)
