"""Tell the members of a council that has applied for a seat what the federation's nodes have reported."""

from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.people import PeopleNames

_STAGE_TEXTS: Final = {
    "delegates": gettext_noop(
        "A computer of %(name)s says that its delegates have our application, but have not let us in yet."
    ),
    "asked": gettext_noop(
        "A computer of %(name)s says that its delegates have agreed to let us in, and that its communes have yet to approve that."
    ),
    "admitted": gettext_noop("A computer of %(name)s says that we have been let in."),
    "refused": gettext_noop(
        "A computer of %(name)s says that too few of its communes agreed to let us in. Ask its delegates whether they will propose it again."
    ),
    "lapsed": gettext_noop(
        "A computer of %(name)s says that its delegates agreed to let us in, but that this did not take effect. Ask them to propose it again."
    ),
}


def describe_application(names: PeopleNames, child: bytes, parent: bytes) -> str | None:
    """Say how the application of `child` to `parent` stands. None without a report.

    Reports cannot be checked, so the sentence names its source unless the parent's log here shows the seat.
    """
    found = names.service.seat_applications.find_report(names.service.councils, parent, child)
    if found is None:
        return None
    report = found.report
    language = names.language
    name = names.council(parent)
    here = names.service.councils.get(parent)
    if here is not None and any(link.council == child for link in here.head.seats.values()):
        return language.gettext("%(name)s has let us in.", name=name)
    now = names.service.clock()
    if report.stage != "asked" or report.until is None:
        return language.gettext(_STAGE_TEXTS[report.stage], name=name)
    if now >= report.until:
        return language.gettext(
            "A computer of %(name)s said that its communes were asked whether to let us in. The outcome has not arrived here yet.",
            name=name,
        )
    return language.gettext(
        "A computer of %(name)s says that its delegates have agreed to let us in, and that its communes can answer %(until)s, unless it is settled earlier.",
        name=name,
        until=language.until(report.until, now),
    )
