"""The page on which members propose the suggested rules for assemblies. Single rules change in *How we decide*."""

from collections.abc import Mapping
from typing import Any, Final

from litestar import Response, get

from folkmoot.errors import Refused
from folkmoot.features.assembly.charter_messages import (
    COUNTED,
    QUORUMS,
    SPECIAL_MAJORITIES,
    SUGGESTED_RULES,
    SuggestedRules,
    build_assembly_rules,
)
from folkmoot.formats.i18n.english import Language
from folkmoot.views.messages.motions.charter_sentences import format_share
from folkmoot.web import hooks
from folkmoot.web.components.first_evening import build_base_charter
from folkmoot.web.components.motions.rule_controls import Control, Option, read_number
from folkmoot.web.components.motions.rule_proposal import render_rule_form
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SHARES_RULES, VERSIONS
from folkmoot_protocol.council.rules import NEWEST_RULES, get_rules

_MAX_DAYS: Final = 365
_MAX_PROXIES: Final = 20
_MAX_SHARES_IN_MOTION: Final = 100


@get("/c/{council:str}/assembly/rules", sync_to_thread=False)
def show_assembly_rules(visit: VisitDependency) -> Response[str]:
    """Show the form. Its query has a `kind` of `SUGGESTED_RULES`, and any fields of `SuggestedRules` that differ."""
    language = visit.names.language
    query = dict(visit.browser.query_params)
    if query.get("kind") not in SUGGESTED_RULES:
        query["kind"] = "other"
    remarks = [
        language.gettext("Your statutes may say something else, and they come first. This page is not legal advice.")
    ]
    if query["kind"] == "owners-de":
        remarks.append(language.gettext("Check whether your declaration of division says that votes count by shares."))
        remarks.append(language.gettext("You also have to decide first that people can take part from home."))
    return render_rule_form(
        visit,
        lambda: _build_charter(visit, query),
        [one._replace(value=query.get(one.name, "")) for one in _list_controls(language)],
        title=language.gettext("Rules for assemblies"),
        remarks=remarks,
        back="rules?section=assemblies",
    )


def _list_controls(language: Language) -> list[Control]:
    _ = language.gettext
    usual = Option("", language.gettext("as suggested"))
    kinds = [Option(name, _(one.name)) for name, one in SUGGESTED_RULES.items()]
    counts = [Option(name, _(label)) for name, label in COUNTED.items()]
    quorums = [usual, *(Option(name, _(one[0])) for name, one in QUORUMS.items())]
    again = [*quorums, Option("no", _("there is no second vote"))]
    special = [usual, *(Option(name, format_share(share, language)) for name, share in SPECIAL_MAJORITIES.items())]
    return [
        Control("select", "kind", _("What kind of council are you?"), "", kinds),
        Control("select", "counts", _("What counts in a vote?"), "", counts),
        Control("number", "notice", _("How many days before does everyone get the agenda?"), "", place="fold"),
        Control("select", "quorum", _("How many have to take part in a vote?"), "", quorums, "fold"),
        Control("select", "again", _("And in a second vote, half an hour later?"), "", again, "fold"),
        Control(
            "select",
            "special",
            _("How many have to agree to important items, such as new statutes?"),
            "",
            special,
            "fold",
        ),
        Control("number", "proxies", _("For how many others can one member vote?"), "", place="fold"),
    ]


def _read_rules(query: Mapping[str, str], language: Language) -> SuggestedRules:
    """Apply the form's answers to its suggestion. Choices that it does not offer are ignored."""
    rules = SUGGESTED_RULES[query["kind"]]
    quorums = {name: share for name, (_, share) in QUORUMS.items()}
    return rules._replace(
        notice=_read_up_to(query.get("notice") or str(rules.notice), _MAX_DAYS, language),
        quorum=quorums.get(query.get("quorum", ""), rules.quorum),
        again=None if query.get("again") == "no" else quorums.get(query.get("again", ""), rules.again),
        special=SPECIAL_MAJORITIES.get(query.get("special", ""), rules.special),
        proxies=_read_up_to(query.get("proxies") or str(rules.proxies), _MAX_PROXIES, language),
        counts=next((basis for basis in COUNTED if basis == query.get("counts")), rules.counts),
    )


def _read_up_to(text: str, most: int, language: Language) -> int:
    number = read_number(text, language)
    if number > most:
        raise Refused(
            "charter", language.gettext("The least is %(least)s, and the most is %(most)s.", least=0, most=most)
        )
    return number


def _build_charter(visit: Visit, query: Mapping[str, str]) -> dict[str, Any]:
    data = build_base_charter(visit.service, visit.council)
    head = visit.council.head
    language = visit.names.language
    if head.seats:
        raise Refused(
            "charter",
            language.gettext(
                "Some of your members are communes, and only people can vote in an assembly. So assemblies cannot decide here."
            ),
        )
    rules = _read_rules(query, language)
    shares = data.pop("shares", None)
    others = [rule for rule in data["rules"] if rule not in {*VERSIONS, ASSEMBLY_RULES, SHARES_RULES}]
    present = get_rules(data["rules"])
    version = present.version if present.one_door else NEWEST_RULES  # Any other upgrade is a decision of its own.
    data |= {"rules": [version, *others, ASSEMBLY_RULES], "assembly": build_assembly_rules(rules)}
    if rules.counts == "heads":
        return data
    if shares is None:
        # Newcomers get no share, so that they add nothing to a house's thousandths. Until the first shares are set,
        # everyone then has one. In a larger council, the first of several motions would take the others' votes.
        has_thousandths = query["kind"] == "owners-de" or rules.counts == "shares"
        shares = int(not has_thousandths or len(head.members) > _MAX_SHARES_IN_MOTION)
    return {**data, "rules": [*data["rules"], SHARES_RULES], "shares": shares}


ROUTES = hooks.page_routes.provide([show_assembly_rules])
