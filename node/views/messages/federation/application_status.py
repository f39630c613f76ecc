"""Tell the members of a council that has applied for a seat what the federation's nodes have reported."""

from typing import Final

from node.formats.i18n.languages import gettext_noop
from node.views.messages.people import PeopleNames

_STAGE_TEXTS: Final = {
    "delegates": gettext_noop("%(name)s has not let us in yet. Its delegates have our application."),
    "asked": gettext_noop("The delegates of %(name)s have agreed to let us in. Its communes have yet to approve that."),
    "admitted": gettext_noop("%(name)s has let us in."),
    "refused": gettext_noop(
        "%(name)s has not let us in: too few of its communes approved. Ask its delegates whether they will propose it again."
    ),
    "lapsed": gettext_noop(
        "%(name)s has not let us in: its delegates agreed, but that did not take effect. Ask them to propose it again."
    ),
}


def describe_application(names: PeopleNames, child: bytes, parent: bytes) -> str | None:
    """Say how the application of `child` to `parent` stands. None without a report."""
    found = names.service.seat_applications.reports.get((parent, child))
    if found is None:
        return None
    report = found.report
    language = names.language
    name = names.council(parent)
    now = names.service.clock()
    if report.stage != "asked" or report.until is None:
        return language.gettext(_STAGE_TEXTS[report.stage], name=name)
    if now >= report.until:
        return language.gettext(
            "The communes of %(name)s were asked whether to let us in. The outcome has not arrived here yet.", name=name
        )
    return language.gettext(
        "The delegates of %(name)s have agreed to let us in. Its communes can answer %(until)s, unless it is settled earlier.",
        name=name,
        until=language.until(report.until, now),
    )
