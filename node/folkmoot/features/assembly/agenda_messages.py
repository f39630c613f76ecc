"""Sentences about an agenda item: whom an election replaces, who may not vote, and what its rounds have decided."""

from collections.abc import Iterable, Sequence

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.phrases import format_task
from folkmoot_protocol.council.assembly.agenda import AgendaItem
from folkmoot_protocol.council.assembly.rounds import ItemProgress
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership


def _join_names(names: PeopleNames, members: Iterable[bytes], language: Language) -> str:
    return language.format_list([names.person(member).name for member in members])


def describe_terms(item: AgendaItem, names: PeopleNames, language: Language) -> str:
    """Say how many an election elects and whom they replace, or who may not vote on a question. Otherwise empty."""
    if item.barred:
        return language.ngettext(
            "%(people)s may not vote on this, not even for others.",
            "%(people)s may not vote on this, not even for others.",
            len(item.barred),
            people=_join_names(names, item.barred, language),
        )
    if item.office is None:
        return ""
    if not item.seats:
        return language.gettext("The winners replace everyone who has this role now.")
    seats = language.number(item.seats)
    office = format_task(item.office, language)
    if not item.ends:
        return language.gettext(
            "Elect %(seats)s to the role “%(office)s”. Anyone who has this role now keeps it.",
            seats=seats,
            office=office,
        )
    return language.ngettext(
        "Elect %(seats)s to the role “%(office)s”, in place of %(people)s. If no one is elected, %(people)s stays.",
        "Elect %(seats)s to the role “%(office)s”, in place of %(people)s. If no one is elected, %(people)s stay.",
        len(item.ends),
        seats=seats,
        office=office,
        people=_join_names(names, item.ends, language),
    )


def describe_round(item: AgendaItem, earlier: ItemProgress | None, names: PeopleNames, language: Language) -> str:
    """Say what a vote on an item is about, given the `earlier` rounds.
    Once there are winners, no one is left to replace.
    """
    terms = "" if earlier is not None and earlier.winners else describe_terms(item, names, language)
    return f"{terms} {describe_next_round(earlier, names, language)}".strip()


def describe_next_round(progress: ItemProgress | None, names: PeopleNames, language: Language) -> str:
    """Say what is left for a further round, and how many have to answer in it. Empty if none can follow."""
    if progress is None or not progress.step or progress.is_finished:
        return ""
    needed = language.ngettext(
        "At least one person has to answer.",
        "At least %(number)s people have to answer.",
        progress.needed_votes,
        number=language.number(progress.needed_votes),
    )
    sentences = [needed]
    if progress.needed_shares:
        shares = language.number(progress.needed_shares)
        sentences.append(
            language.ngettext(
                "Together they need %(number)s share.",
                "Together they need %(number)s shares.",
                progress.needed_shares,
                number=shares,
            )
        )
    if free := progress.free_seats:
        seats = language.ngettext(
            "One seat is still free.", "%(number)s seats are still free.", free, number=language.number(free)
        )
        sentences.insert(0, seats)
    if progress.winners:
        people = _join_names(names, progress.winners, language)
        sentences.insert(0, language.gettext("Elected so far: %(people)s.", people=people))
    return " ".join(sentences)


def describe_election(
    council: Council,
    names: PeopleNames,
    progress: ItemProgress | None,
    changes: Sequence[tuple[int, list[Membership]]],
    language: Language,
) -> str:
    """Say who was elected in all rounds on an item, who lost the office, and who held it afterwards.

    Empty for other items, and until an election has a result.

    changes: from `list_office_changes`.
    """
    if progress is None or (office := progress.item.office) is None or not progress.step:
        return ""
    sentences = []
    winners = progress.winners
    if winners and progress.step > 1:
        sentences.append(language.gettext("Elected in all: %(people)s.", people=_join_names(names, winners, language)))
    if winners and (free := progress.free_seats):
        sentences.append(
            language.ngettext(
                "One seat was not filled.", "%(number)s seats were not filled.", free, number=language.number(free)
            )
        )
    if not changes:
        return " ".join(sentences)
    first = council.branch.persons.first
    holders = changes[-1][1]
    before = set(map(first, council.branch.links[changes[0][0] - 1].offices.get(office, ())))
    if replaced := [who for who in progress.item.ends if first(who) in before - set(map(first, holders))]:
        sentences.append(
            language.gettext("No longer in this role: %(people)s.", people=_join_names(names, replaced, language))
        )
    people = _join_names(names, holders, language)
    return " ".join([*sentences, language.gettext("In this role after the election: %(people)s.", people=people)])
