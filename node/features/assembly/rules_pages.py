"""The page with which members allow their general assemblies to decide, or change the rules for them."""

from typing import Any, Final

import msgspec
from litestar import Response, get
from litestar.params import FromQuery

from node import hooks
from node.api.messages.ballots.assembly_rules import describe_assembly_rules, describe_majority
from node.features.assembly.charter_messages import (
    COUNTED,
    QUORUMS,
    SPECIAL_MAJORITIES,
    SUGGESTED_RULES,
    SuggestedRules,
    build_assembly_rules,
)
from node.web.components.ballots.secret_votes import RulesOffer, build_rules_offer
from node.web.rendering import get_reader, render_page
from node.web.visits import Visit, VisitDependency
from protocol.council.assembly.charter_rules import AssemblyRules, MajoritySettings
from protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES, SHARES_RULES, VERSIONS
from protocol.council.charter_thresholds import Threshold

_MAX_DAYS: Final = 365
_MAX_PROXIES: Final = 20
_NO_SECOND_VOTE: Final = "no"
_MAX_SHARES_IN_MOTION: Final = 100


@get("/c/{council:str}/assembly/rules", sync_to_thread=False)
def show_assembly_rules(
    visit: VisitDependency,
    kind: FromQuery[str] = "",
    notice: FromQuery[int | None] = None,
    quorum: FromQuery[str] = "",
    again: FromQuery[str] = "",
    special: FromQuery[str] = "",
    proxies: FromQuery[int | None] = None,
    counts: FromQuery[str] = "",
) -> Response[str]:
    """Show the council's rules for assemblies, and suggested rules for each kind of group.

    The arguments after `kind` are the fields of the form that adjusts the suggestion.

    kind: the suggestion to show, a key of `SUGGESTED_RULES`.
    notice: the notice period, in days.
    quorum, again: the quorums of a first and of a second vote.
    special: the majority for important items.
    proxies: for how many others one member can vote.
    counts: whether votes are counted by members (`heads`), by `shares`, or by `both`.
    """
    charter, language = visit.council.coming().charter, get_reader(visit).language
    people, suggested = len(visit.council.head.members), SUGGESTED_RULES.get(kind)
    if suggested is not None:
        suggested = _apply_form_values(suggested, notice, quorum, again, special, proxies, counts)
    chosen = None if suggested is None else build_assembly_rules(suggested)
    obstacle = _find_obstacle(visit)
    has_thousandths = kind == "owners-de" or (suggested is not None and suggested.counts == "shares")
    return render_page(
        visit,
        "assembly_rules.html",
        "us",
        has_shares=charter.shares is not None,
        counted=[
            (name, language.gettext(label), suggested is not None and name == suggested.counts)
            for name, label in COUNTED.items()
        ],
        present=None if charter.assembly is None else describe_assembly_rules(charter.assembly, people, language),
        kinds=[
            (name, language.gettext(suggestion.name), language.gettext(suggestion.hint))
            for name, suggestion in SUGGESTED_RULES.items()
        ],
        kind=kind if suggested else "",
        obstacle=obstacle,
        filled=suggested,
        days=_MAX_DAYS,
        most=_MAX_PROXIES,
        quorums=_list_quorums(suggested, language) if suggested else [],
        second=_list_second_quorums(suggested, language) if suggested else [],
        majorities=_list_majorities(suggested, language) if suggested else [],
        told=describe_assembly_rules(msgspec.convert(chosen, AssemblyRules), people, language) if chosen else [],
        offer=_build_offer(visit, chosen, has_thousandths=has_thousandths) if chosen and not obstacle else None,
        same=chosen is not None and chosen == charter.data().get("assembly"),
    )


def _apply_form_values(
    rules: SuggestedRules, notice: int | None, quorum: str, again: str, special: str, proxies: int | None, counts: str
) -> SuggestedRules:
    """Return the suggested rules for assemblies with the values from the submitted form applied.

    Choices that the form does not offer are ignored, and numbers are clamped to their range.

    notice: the notice period, in days.
    quorum, again: the quorums of a first and of a second vote.
    special: the majority for important items.
    proxies: for how many others one member can vote.
    counts: whether votes are counted by members (`heads`), by `shares`, or by `both`.
    """
    if notice is not None:
        rules = rules._replace(notice=min(max(notice, 0), _MAX_DAYS))
    if quorum in QUORUMS:
        rules = rules._replace(quorum=QUORUMS[quorum][1])
    if again in QUORUMS or again == _NO_SECOND_VOTE:
        rules = rules._replace(again=None if again == _NO_SECOND_VOTE else QUORUMS[again][1])
    if special in SPECIAL_MAJORITIES:
        rules = rules._replace(special=SPECIAL_MAJORITIES[special])
    if proxies is not None:
        rules = rules._replace(proxies=min(max(proxies, 0), _MAX_PROXIES))
    return rules._replace(counts=next((basis for basis in COUNTED if basis == counts), rules.counts))


def _list_quorums(rules: SuggestedRules, language: Any) -> list[tuple[str, str, bool]]:
    """Return the options for the quorum in the form for assembly rules, as `(value, label, is selected)`.

    An example of a label is "a third of us". The selected option is the quorum of `rules`.
    """
    return [(name, language.gettext(label), share == rules.quorum) for name, (label, share) in QUORUMS.items()]


def _list_second_quorums(rules: SuggestedRules, language: Any) -> list[tuple[str, str, bool]]:
    no_vote = (_NO_SECOND_VOTE, language.gettext("there is no second vote"), rules.again is None)
    return [
        no_vote,
        *((name, language.gettext(label), share == rules.again) for name, (label, share) in QUORUMS.items()),
    ]


def _list_majorities(rules: SuggestedRules, language: Any) -> list[tuple[str, str, bool]]:
    return [
        (name, describe_majority(MajoritySettings("decided", msgspec.convert(share, Threshold)), language), share == rules.special)
        for name, share in SPECIAL_MAJORITIES.items()
    ]  # fmt: skip


def _find_obstacle(visit: Visit) -> str:
    """Return a code for why this council cannot let general assemblies decide, or an empty string if it can.

    The codes are `forming` (it has too few members yet), `councils` (other councils have seats in it or endorse its
    texts) and `classes` (its voters are divided into classes).
    """
    charter, head = visit.council.coming().charter, visit.council.head
    if head.forming:
        return "forming"
    if any(member.seat is not None for member in head.members.values()) or charter.endorsement is not None:
        return "councils"
    return "classes" if charter.ballots.classes is not None else ""


def _build_offer(visit: Visit, assembly: dict[str, Any], *, has_thousandths: bool) -> RulesOffer:
    charter = visit.council.coming().charter
    others = [rule for rule in charter.rules if rule not in {*VERSIONS, ASSEMBLY_RULES, SHARES_RULES}]
    rules = [NEWEST_RULES, *others, ASSEMBLY_RULES]
    if "of" not in assembly:
        return build_rules_offer(visit, rules, assembly=assembly, shares=None)
    # Newcomers get no share, so that they add nothing to a house's thousandths. Until the first shares are set,
    # everyone then has one. In a larger council, the first of several motions would take the others' votes.
    first_shares = int(not has_thousandths or len(visit.council.head.members) > _MAX_SHARES_IN_MOTION)
    default_shares = first_shares if charter.shares is None else charter.shares
    return build_rules_offer(visit, [*rules, SHARES_RULES], assembly=assembly, shares=default_shares)


ROUTES = hooks.page_routes.provide([show_assembly_rules])
