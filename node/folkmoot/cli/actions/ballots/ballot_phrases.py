"""Word the parts of a ballot that several commands print, such as its title, status and options."""

from folkmoot.cli.terminal.formatting import clean_text, one_line
from folkmoot.formats.parsing.pledges import read_pledge_question
from folkmoot.views.messages.ballots.assembly_declines import explain_decline
from folkmoot.views.messages.ballots.pledges import describe_needs
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas.ballots import BallotAnswer, QuestionAnswer, ResultAnswer


def quoted_title(title: str | None) -> str:
    """Return a ballot's title on one line and in single quotes, or the words `without a title` if it has none."""
    return f"'{one_line(title)}'" if title else "without a title"


def format_status(answer: BallotAnswer) -> str:
    """Return a ballot's status for printing, without a full stop."""
    if answer.state != "declined":
        return clean_text(answer.words)
    return clean_text(explain_decline(answer.words, [teller.rule for teller in answer.tellers]))


def describe_pledge_needs(answer: BallotAnswer, reader: Reader) -> list[str]:
    """Return the goals of a ballot that collects pledges: `We need 600. If each of us gives 50, that is enough.`

    Empty for any other ballot.
    """
    question = read_pledge_question(answer.question)
    return (
        []
        if question is None
        else [clean_text(line) for line in describe_needs(question, answer.people, reader.language)]
    )


def format_options(answer: BallotAnswer) -> list[str]:
    """Return each option in full, on one line, with its cost if the ballot divides a budget."""
    return format_question_options(answer.question)


def format_question_options(question: QuestionAnswer) -> list[str]:
    """Do as `format_options` for a ballot's question."""
    if not question.options or read_pledge_question(question) is not None:
        return []  # the counting rule already names the answers
    from folkmoot_protocol.counting.elections import BudgetElection
    from folkmoot_protocol.counting.rules import COUNTING_RULES

    options = [one_line(option, 200) for option in question.options]
    if COUNTING_RULES[question.rule].takes is not BudgetElection:
        return options
    return [f"{option}, costs {cost}" for option, cost in zip(options, question.settings["costs"], strict=True)]


def describe_classes(answer: BallotAnswer) -> list[str]:
    """Return a line that lists the classes of voters in a ballot, such as workers and users. Empty if it has none."""
    if answer.by_class is None:
        return []
    by_shares = answer.by_class == "shares"
    labels = [
        f"{clean_text(group.name)} ({group.people}"
        + (f", share {group.share}, {group.weight} for each vote)" if by_shares else ")")
        for group in answer.classes
    ]
    rule = "votes are weighted by the shares of the classes" if by_shares else "each class has to pass it too"
    return [f"{rule}: {', '.join(labels)}"]


def describe_no_effect(result: ResultAnswer) -> str:
    """Return a sentence that explains why a ballot that passed changes nothing."""
    return f"It has no effect: {result.vain}."
