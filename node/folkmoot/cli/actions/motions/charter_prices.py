"""The option `--voters-decide`, and the warnings before someone signs a charter that lets fewer members decide."""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

import click

from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.cli.terminal.prompts import ask_number
from folkmoot.errors import Refused
from folkmoot.views.schemas import CharterAnswer

if TYPE_CHECKING:
    from folkmoot.client.signer import MemberSigner
    from folkmoot_protocol.council.charter import Charter

voters_decide_option = click.option(
    "--voters-decide",
    is_flag=True,
    help="Let those who vote decide. This is meant for 12 or more members, of whom few take part. A vote then counts if a fifth of the members take part, and stays open for at least four days. A vote to recall a delegate can be shorter. More than half can remove a member or change the charter. Other options override these values.",
)


def add_voters_terms(terms: dict[str, dict[str, Any]], params: dict[str, Any]) -> None:
    """Fill in what `--voters-decide` stands for in a command's parsed `terms` and its other options, `params`."""
    from folkmoot.engine.councils.voters_decide import build_voters_terms

    chosen = build_voters_terms()
    thresholds = [f"{matter}={sort}:{a}/{b}" for matter, (sort, a, b) in chosen.pop("thresholds").items()]
    params["thresholds"] = (*thresholds, *params["thresholds"])
    terms |= {part: values | terms[part] for part, values in chosen.items()}


def has_turnout_terms(terms: Mapping[str, Mapping[str, Any]], params: Mapping[str, Any]) -> bool:
    """Return whether a command's options set a value that `--voters-decide` sets too."""
    matters = {threshold.partition("=")[0].strip() for threshold in params["thresholds"]}
    return "quorum" in terms["ballots"] or "notice" in terms["durations"] or bool(matters & {"charter", "removal"})


def ask_who_decides(charter: "Charter", people: int) -> bool:
    """Show both prices to a founder who expects this many people, and return whether those who vote are to decide.

    There is no default: a council that cannot reach its quorum cannot lower it either. Ask nothing, and return False,
    if the choice is not offered to such a council.
    """
    from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
    from folkmoot.views.messages.motions.charter_prices import NEEDS_MOST_MEMBERS, describe_prices

    prices = describe_prices(charter, people, TERMINAL_LANGUAGE)
    if prices is None:
        return False
    print_notes(
        [
            "What if few of you take part?",
            f"1. The usual rules. {prices.kept}",
            f"2. Those who vote decide. {prices.chosen}",
            NEEDS_MOST_MEMBERS,
        ]
    )
    return ask_number("Choose 1 or 2", 1, 2) == 2


def check_voters_decide(charter: "Charter") -> None:
    """Raise `Refused` if `--voters-decide` is not meant for a council with this charter."""
    from folkmoot.engine.councils.voters_decide import is_choice_suitable
    from folkmoot_protocol.council.rules import NEWEST_RULES

    if not charter.behaviour.one_door:
        raise Refused("voters-decide", f"--voters-decide needs newer rules. Use --rules {NEWEST_RULES}.")
    if not is_choice_suitable(charter):
        raise Refused(
            "voters-decide",
            "--voters-decide is not for federations, or councils with shares or classes. Use --quorum, --notice and --threshold instead.",
        )


def review_new_charter(charter: "Charter", people: int | None, *, voters_decide: bool) -> None:
    """Print the warnings about a new council's charter, or raise as `check_voters_decide` does.

    people: how many members are expected; None for as many as the charter allows.
    """
    from folkmoot.client.charters import build_new_charter
    from folkmoot_protocol.council.rules import VERSIONS

    if voters_decide:
        check_voters_decide(charter)
    usual = build_new_charter("commune", charter.name, "", {}).data()
    usual["rules"] = [name for name in charter.rules if name in VERSIONS]  # A new council gives up no rules.
    print_notes(_list_warnings(usual, charter.data(), people or charter.size.max))


def fetch_effect_warnings(signer: "MemberSigner", effect: Mapping[str, Any]) -> list[str]:
    """Return the warnings about an effect, given as plain data. Only a change of the charter has any."""
    if effect.get("kind") != "charter":
        return []
    answer = signer.client.get(f"{signer.path}/charter", CharterAnswer)
    before = answer.coming or answer.charter
    after = effect.get("charter", {})
    return [*_list_warnings(before, after, signer.council.members), *_fetch_upgrade_costs(signer, before, after)]


def _fetch_upgrade_costs(signer: "MemberSigner", before: Mapping[str, Any], after: Mapping[str, Any]) -> list[str]:
    from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
    from folkmoot.views.messages.motions.rule_upgrade import list_upgrade_costs
    from folkmoot.views.schemas.seats import SeatsAnswer
    from folkmoot_protocol.council.rules import get_rules

    names = after.get("rules")
    if not isinstance(names, list) or names == before["rules"]:
        return []
    has_seats = bool(signer.client.get(f"{signer.path}/seats", SeatsAnswer).seats)
    return list_upgrade_costs(get_rules(before["rules"]), get_rules(names), TERMINAL_LANGUAGE, has_seats=has_seats)


def _list_warnings(before: Mapping[str, Any], after: Mapping[str, Any], members: int) -> list[str]:
    from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
    from folkmoot.views.messages.motions.charter_prices import list_charter_warnings

    return list_charter_warnings(before, after, members, TERMINAL_LANGUAGE)
