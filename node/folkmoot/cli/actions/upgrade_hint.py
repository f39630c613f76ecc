"""Tell the person at a terminal once that a council can move to newer rules."""

from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.formatting import one_line, print_lines
from folkmoot.cli.terminal.one_time_hints import claim_hint
from folkmoot.client import Client
from folkmoot.engine.home.config import Config
from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
from folkmoot.views.messages.motions.rule_upgrade import describe_upgrade
from folkmoot.views.schemas import CharterAnswer, CouncilLine
from folkmoot.views.schemas.seats import SeatsAnswer
from folkmoot_protocol.council.rules import NEWEST_RULES, get_rules


def show_upgrade_hint(client: Client, config: Config, line: CouncilLine) -> None:
    """Print what the newest rules would give and cost a council, unless this computer has done so before."""
    if line.forming or line.put_away or line.members < 2 or not is_read_at_terminal():
        return
    path = f"/v1/councils/{line.council}"
    answer = client.get(f"{path}/charter", CharterAnswer)
    present = get_rules((answer.coming or answer.charter)["rules"])
    hint = f"{NEWEST_RULES.replace('/', '-')}-{line.council}"
    if present.version == NEWEST_RULES or not claim_hint(config, hint):
        return
    seats = client.get(f"{path}/seats", SeatsAnswer)
    words = describe_upgrade(present, TERMINAL_LANGUAGE, has_seats=bool(seats.seats), has_parents=bool(seats.parents))
    print_lines(["", f"Better rules are available for {one_line(line.name)}. {words} For the steps:", "  moot doctor"])
