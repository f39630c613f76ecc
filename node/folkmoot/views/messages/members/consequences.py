"""Warnings to show before a member leaves, goes away for a while, or removes someone."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.door_needs import list_lot_warnings
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas import ConsequenceAnswer
from folkmoot_protocol.council.charter import TELLER_PROFILES
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.teller_owners import list_owned_tellers
from folkmoot_protocol.council.member_classes import divide_roll
from folkmoot_protocol.council.voting.ballot_terms import filter_voters


def list_leaving_consequences(
    council: Council, names: PeopleNames, membership: bytes, *, voluntary: bool
) -> list[ConsequenceAnswer]:
    """List the warnings to show before a member leaves or is removed.

    They say if the member runs a teller, if too few members would remain to decide, or if a class of voters would be
    empty.

    voluntary: True if the member leaves, False if the others remove them.
    """
    head = council.head
    language = names.language
    if len(head.members) == 1:
        return []
    warnings = []
    name = names.person(membership).name
    coming = council.coming()  # This includes a teller that was chosen a moment ago.
    next_state = replace(head, tellers=coming.tellers)
    # A teller that belongs to a member council stays with that council when its delegate leaves.
    if owned := [teller for teller in list_owned_tellers(next_state, membership) if teller.node not in head.carriers()]:
        text = (
            language.gettext(
                "You run a computer that counts for us. After you leave, it would go on counting, and could still see how everyone votes. Choose another counting computer first."
            )
            if voluntary
            else language.gettext(
                "%(name)s runs a computer that counts for us. It would go on counting, and could still see how everyone votes. Choose another counting computer first.",
                name=name,
            )
        )
        if len(coming.tellers) - len(owned) < TELLER_PROFILES[coming.profile].q:
            note = language.gettext("While it is off, nothing takes effect.")
            text = f"{text} {note}"
        warnings.append(ConsequenceAnswer(kind="counts", words=text))
    remaining = len(head.members) - 1
    min_size = head.charter.size.min
    if remaining < min_size <= len(head.members):
        text = language.ngettext(
            "That leaves one of us, and we cannot decide anything new until there are %(smallest)s again.",
            "That leaves %(people)s of us, and we cannot decide anything new until there are %(smallest)s again.",
            remaining,
            people=remaining,
            smallest=min_size,
        )
        if council.ballot_box.running and not council.charter.behaviour.decisions_in_sequence:
            note_on_votes = language.gettext("Votes that end before then will have no result.")
            text = f"{text} {note_on_votes}"
        if head.parents:
            note_on_parents = language.gettext(
                "Until then, we cannot decide on an answer to %(names)s either.",
                names=language.format_list(sorted(map(names.council, head.parents))),
            )
            text = f"{text} {note_on_parents}"
        warnings.append(ConsequenceAnswer(kind="few", words=text))
    classes = head.charter.ballots.classes
    if classes is not None:
        voters = filter_voters(head.members, None)
        rest = {id: member for id, member in voters.items() if id != membership}
        before = divide_roll(classes, voters)
        after = divide_roll(classes, rest)
        for class_name in sorted(after):
            if before[class_name] and not after[class_name]:
                text = language.gettext(
                    "That leaves no one in the group “%(name)s”, and no vote can start until we change how our rules divide us.",
                    name=class_name,
                )
                if council.charter.behaviour.empty_classes_ignored and classes.by == "each":
                    text = language.gettext(
                        "That leaves no one in the group “%(name)s”, and votes will go on without it.", name=class_name
                    )
                warnings.append(ConsequenceAnswer(kind="class", words=text))
    return warnings


def list_parting_warnings(council: Council, names: PeopleNames, parent_id: bytes) -> list[str]:
    """List the warnings to show before a council leaves a parent council.

    They say if the parent would have too few members to decide, and which tiers above it the council would leave too.
    """
    councils = names.service.councils
    language = names.language
    name = names.council(parent_id)
    parent = councils.get(parent_id)
    if parent is None:
        return [
            language.gettext(
                "We cannot see from here whether %(name)s can decide without us. We also leave any federation that it belongs to.",
                name=name,
            )
        ]
    if all(link.council != council.id for link in parent.head.seats.values()):
        return []
    warnings = []
    if len(parent.head.members) <= parent.charter.size.min:
        warnings.append(
            language.gettext(
                "Without us, %(name)s has fewer than the %(number)s members that its rules require. It cannot decide anything new until others join.",
                name=name,
                number=parent.charter.size.min,
            )
        )
    kept = _collect_tiers(councils, council.head.parents - {parent_id})
    if lost := _collect_tiers(councils, parent.head.parents) - kept - {parent_id, council.id}:
        warnings.append(
            language.gettext(
                "We also leave %(names)s, where we take part through %(name)s.",
                names=language.format_list(sorted(map(PeopleNames(names.service, parent).council, lost))),
                name=name,
            )
        )
    return warnings


def _collect_tiers(councils: Mapping[bytes, Council], parents: Iterable[bytes]) -> set[bytes]:
    """Return these ids, and those of all councils above them, as far as the logs in `councils` show."""
    tiers = list(parents)
    for id in tiers:  # The list grows meanwhile.
        if id in councils:
            tiers += councils[id].head.parents.difference(tiers)
    return set(tiers)


def list_absence_consequences(
    council: Council, names: PeopleNames, membership: bytes, parents: Iterable[Council] = ()
) -> list[ConsequenceAnswer]:
    """List the warnings for a member who is about to be away.

    They say if the council would lack its delegate in a parent council, or if no one else can ask for a vote.

    parents: the parent councils in which the member represents this one.
    """
    texts = [
        names.language.gettext(
            "You represent us in %(council)s. While you are away, our vote there will be missing unless we all decide it together.",
            council=names.council(parent.id),
        )
        for parent in parents
    ]
    return [
        *(ConsequenceAnswer(kind="unheard", words=text) for text in texts),
        *_list_opener_consequences(council, names, membership),
    ]


def _list_opener_consequences(council: Council, names: PeopleNames, membership: bytes) -> list[ConsequenceAnswer]:
    """Return a warning if no one could start a ballot while this member is away, or else an empty list.

    That happens if the charter reserves this right for an office, and the member is its only holder who is not away.
    """
    head = council.head
    office = council.charter.ballots.openers
    holders = head.offices.get(office, ()) if office else ()
    others = [member for member in holders if member != membership and not head.members[member].absent]
    if membership not in holders or others:
        return []
    text = names.language.gettext(
        "Under our rules, only someone with the role “%(task)s” can ask for a vote, and that is you. While you are away, no one can, unless someone else is given the role first.",
        task=collapse_spaces(office),
    )
    return [ConsequenceAnswer(kind="openers", words=text)]


def list_quorum_warnings(council: Council, names: PeopleNames) -> list[ConsequenceAnswer]:
    """Return a warning if so many members are away that the rest cannot reach a ballot's quorum, else an empty list."""
    voters = filter_voters(council.head.members, None)
    away = sum(member.absent for member in voters.values())
    needed = council.charter.ballots.quorum.needed(len(voters))
    if len(voters) - away >= needed:
        return []
    text = names.language.ngettext(
        "%(away)s of %(people)s is away, and at least %(needed)s have to vote. Choose an end date by which enough are back.",
        "%(away)s of %(people)s are away, and at least %(needed)s have to vote. Choose an end date by which enough are back.",
        away,
        away=away,
        people=len(voters),
        needed=needed,
    )
    return [ConsequenceAnswer(kind="quorum", words=text)]


def list_lot_consequences(council: Council, names: PeopleNames, effect: Mapping[str, Any]) -> list[ConsequenceAnswer]:
    """Return a warning if a lot would not have its effect by itself. effect: plain data, with ids in hex."""
    state = council.coming()
    office = effect.get("office")
    candidates = effect.get("candidates")
    if not isinstance(office, str) or not isinstance(candidates, list):
        return []
    pool = frozenset(member for member in state.members if member.hex() in candidates)
    return [
        ConsequenceAnswer(kind="quorum", words=text) for text in list_lot_warnings(state, office, pool, names.language)
    ]
