"""Warn in the terminal about a council's tellers: a result from former ones, or a change that is due."""

from folkmoot.cli.terminal.formatting import clean_text, one_line, short_id
from folkmoot.client import Client
from folkmoot.client.teller_exchange import fetch_teller_exchange
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.tellers.tellers import REAPPOINT_COMMAND, advise_on_exchange, describe_alarm
from folkmoot.views.schemas import CouncilAnswer


def format_alarm(answer: CouncilAnswer, council_option: str = "") -> list[str]:
    """Return the lines of the warning, with the commands that show the ballots and end it.

    council_option: the option that names the council in a command.
    """
    return [
        f"Warning for {one_line(answer.name)}: {describe_alarm(TERMINAL_LANGUAGE, is_withheld=answer.withheld)}",
        *(f"  To see the vote: moot ballot show {short_id(id)}{council_option}" for id in answer.out_of_term),
        f"  To sign, which also cancels all open votes: {REAPPOINT_COMMAND}{council_option}",
    ]


def format_exchange_advice(client: Client, council: str, council_option: str) -> list[str]:
    """Return the lines that say why and how a council should change its tellers. Usually there are none."""
    exchange = fetch_teller_exchange(client, council)
    if not exchange.reasons or exchange.settled:
        return []
    answer = client.get(f"/v1/councils/{council}", CouncilAnswer, digest="false")
    reasons = clean_text(f"{one_line(answer.name)}: {' '.join(exchange.reasons)}")
    return [reasons, f"  {advise_on_exchange(exchange, answer)}{council_option}"]
