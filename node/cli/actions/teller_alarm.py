"""The warning that former tellers have certified a ballot out of term."""

from node.api.messages.tellers import REAPPOINT_COMMAND, describe_alarm
from node.api.schemas import CouncilAnswer
from node.cli.terminal.formatting import one_line, short_id
from node.i18n.languages import TERMINAL_LANGUAGE


def format_alarm(answer: CouncilAnswer, council_option: str = "") -> list[str]:
    """Return the lines of the warning, with the commands that show the ballots and end it.

    council_option: the option that names the council in a command.
    """
    return [
        f"Warning for {one_line(answer.name)}: {describe_alarm(TERMINAL_LANGUAGE, is_withheld=answer.withheld)}",
        *(f"  To see the vote: moot ballot show {short_id(id)}{council_option}" for id in answer.out_of_term),
        f"  To sign, which also cancels all open votes: {REAPPOINT_COMMAND}{council_option}",
    ]
