"""The page on which a member changes one rule, and sees what follows before she asks the others."""

from typing import Any, Final

from litestar import Response, get
from litestar.params import FromQuery
from litestar.response import Redirect

from folkmoot.engine.councils.voters_decide import is_choice_suitable, let_voters_decide
from folkmoot.formats.i18n.english import gettext_noop
from folkmoot.views.messages.motions.charter_prices import describe_prices
from folkmoot.web.components.first_evening import build_base_charter
from folkmoot.web.components.motions.rule_controls import RuleForm, read_number
from folkmoot.web.components.motions.rule_edits import set_rule
from folkmoot.web.components.motions.rule_proposal import render_rule_form
from folkmoot.web.components.motions.rule_rows import find_change_page, list_rules
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.council.rules import NEWEST_RULES, with_version
from folkmoot_protocol.time_units import DAY_SECONDS

_REMARKS: Final = {
    "thresholds.adoption": gettext_noop("In a vote, a majority of those who take part can be enough."),
    "endorsement.notice": gettext_noop(
        "Allow 7 days, and 7 more for each federation that a question passes on its way down."
    ),
    "ballots.openers": gettext_noop("Leave this empty if anyone may start a vote."),
}
_SHARE_PARAMETERS: Final = {
    "quorum": "ballots.quorum",
    **{matter: f"thresholds.{matter}" for matter in ("adoption", "admission", "removal", "charter")},
}
LINKED_CHANGES: Final = {*_SHARE_PARAMETERS, "supporters", "discussion", "notice", "visibility", "smallest", "voters"}
"""The query parameters with which a link to `/rules` names a ready-made change."""


@get("/c/{council:str}/rules/change", sync_to_thread=False)
def show_rule_form(visit: VisitDependency, rule: FromQuery[str] = "", name: FromQuery[str] = "") -> Response[str]:
    """Show the form for one rule. Further query parameters are the answers of its controls.

    rule, name: a field of the charter, and the name of the majority to which it belongs, if any.
    """
    base = parse_charter(build_base_charter(visit.service, visit.council))
    language = visit.names.language
    page = find_change_page(visit, (rule, name)) if (rule, name) in list_rules(visit.council, base) else ""
    if not page.startswith("rules/change"):
        return Redirect(f"{visit.path}/{page or 'rules'}")
    if rule == "rules":
        newest = {**base.data(), "rules": with_version(base.rules, NEWEST_RULES)}
        return render_rule_form(visit, lambda: newest, title=language.gettext("Better rules are available"))
    form = RuleForm(visit, base, (rule, name), dict(visit.browser.query_params))
    read = form.read_size if rule in ("size.min", "size.max") else form.read
    remarks = [language.gettext(_REMARKS[rule])] if rule in _REMARKS else []
    return render_rule_form(visit, read, form.controls, remarks=remarks)


def render_linked_change(visit: Visit) -> Response[str]:
    """Show the change that the `LINKED_CHANGES` in the query name. `voters=decide` is *Those who vote decide*."""
    state = visit.council.coming()
    language = visit.names.language
    title = ""
    remarks = []
    prices = describe_prices(state.charter, len(state.members), language)
    if prices and visit.browser.query_params.get("voters") == "decide":
        today = language.gettext("Our rules today")
        title = language.gettext("Those who vote decide")
        remarks = [f"{today}: {prices.kept}"]
    return render_rule_form(visit, lambda: _read_linked_change(visit), title=title, remarks=remarks)


def _read_linked_change(visit: Visit) -> dict[str, Any]:
    data = build_base_charter(visit.service, visit.council)
    query = visit.browser.query_params
    language = visit.names.language
    if query.get("voters") == "decide" and is_choice_suitable(visit.council.coming().charter):
        data = let_voters_decide(data)
    for key, text in ((key, text) for key, text in query.items() if text):
        if key in _SHARE_PARAMETERS:
            sort, *numbers = text.split("-")
            data = set_rule(
                data, (_SHARE_PARAMETERS[key], ""), [sort, *(read_number(one, language) for one in numbers)]
            )
        elif key == "supporters":
            data["ballots"][key] = read_number(text, language)
        elif (
            key in ("discussion", "notice")
            and (days := read_number(text, language)) != data["durations"][key] // DAY_SECONDS
        ):
            data["durations"][key] = days * DAY_SECONDS
        elif key == "visibility":
            data[key] = text
        elif key == "smallest":
            reason = language.gettext("Fewer people joined than we expected")
            data["size"] = {"reason": reason, **data["size"], "min": read_number(text, language)}
    return data


ROUTES = [show_rule_form]
