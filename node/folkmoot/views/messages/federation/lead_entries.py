"""Describe the entries in which a council's epochs record which answer to a question from above leads."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.motions.council_formats import CouncilFormats
from folkmoot.views.messages.motions.effect_wording import word_line
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import LeadEntry
from folkmoot_protocol.council.operations.seats import Instruct


def describe_lead_entry(service: CouncilSource, council: Council, names: PeopleNames, entry: LeadEntry) -> str:
    """Say that an answer began to lead, or that none leads any more, as a sentence without its full stop."""
    language = names.language
    if "choice" not in entry:
        question = {"kind": "instruct", "parent": entry["parent"]}  # Only effects that members propose have formats.
        title = CouncilFormats(service, council, names, question, None).format_parent_title(entry["ballot"])
        parent = names.council(entry["parent"])
        return language.gettext("no answer to %(title)s in %(parent)s led any more", title=title, parent=parent)
    effect = Instruct(entry["parent"], entry["ballot"], [(1, 1, entry["choice"])])
    answer = word_line(service, council, names, effect)
    if "record" in entry:
        return language.gettext("this led among our communes: %(answer)s", answer=answer)
    return language.gettext("this began to lead among our answers: %(answer)s", answer=answer)
