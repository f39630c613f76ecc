"""Say what a charter's rules mean for a council's present members: figures, warnings and consequences."""

from functools import partial
from typing import NamedTuple

from folkmoot.formats.documents.charter_text import are_extensions_capped
from folkmoot.formats.i18n.english import Language
from folkmoot.views.messages.federation.majorities import count_majorities, list_voting_communes
from folkmoot.views.messages.motions.charter_prices import list_charter_warnings
from folkmoot.views.messages.motions.charter_sentences import RuleChange, format_amount, word_changes
from folkmoot.views.messages.motions.rule_changes import describe_vote_observers, list_new_behaviours
from folkmoot.views.messages.motions.rule_upgrade import list_upgrade_costs
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.motions import compute_threshold
from folkmoot_protocol.council.operations.ballots import MAX_SUPPORTERS
from folkmoot_protocol.council.voting.overtime import compute_overtime
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import parse_operation_id


class Needed(NamedTuple):
    """How many members a rule takes, out of how many."""

    number: int
    of: int


def get_name(names: PeopleNames, id: str) -> str:
    """Return the name of a member or a council that a charter names. A class can list any text in place of an id."""
    try:
        key = parse_operation_id(id)
    except Malformed:
        return f"…{id[-8:]}"
    return names.council(key) if names.find_member(key) is None else names.person(key).name


def count_needed(council: Council, charter: Charter, field: str) -> Needed | None:
    """Count how many of today's members a rule of `charter` takes. None unless it is a share of the members."""
    voters = [member for member in council.coming().members.values() if member.has_vote]
    part, _, matter = field.partition(".")
    if part == "thresholds" and charter.ballots.classes is None:  # With classes, it depends on who agrees.
        # No one has a say in her own removal or keys.
        present = sum(not member.absent for member in voters) - (matter in ("removal", "rekey"))
        of, number, _ = compute_threshold(charter, matter, max(0, present), voters, removes=matter == "removal")
        return Needed(number, of) if of else None
    if not voters:
        return None
    if field == "ballots.quorum":
        return Needed(charter.ballots.quorum.needed(len(voters)), len(voters))
    if field == "mandates.petition" and charter.mandates is not None:
        return Needed(min(charter.mandates.petition.needed(len(voters)), MAX_SUPPORTERS), len(voters))
    if charter.assembly is not None and field in ("assembly.quorum", "assembly.second.quorum"):
        call = charter.assembly if field == "assembly.quorum" else charter.assembly.second
        if call is not None and call.of != "shares":
            return Needed(call.quorum.needed(len(voters)), len(voters))
    return None


def explain_extensions(charter: Charter, language: Language) -> str:
    """Say what the charter's number of extensions means with its tellers: a cap, and overtime. Empty if neither."""
    sentences = []
    if are_extensions_capped(charter.data()):
        sentences.append(language.gettext("With our counting computers, an ordinary vote is extended only once."))
    if overtime := compute_overtime(charter, at_assembly=False):
        text = language.gettext(
            "If the counting computer cannot be reached around a deadline, voting stays open until it has been reachable for a few minutes: %(time)s longer at most.",
            time=format_amount(overtime // 1000, "time", language),
        )
        sentences.append(text)
        if charter.assembly is not None:
            room = format_amount(compute_overtime(charter, at_assembly=True) // 1000, "time", language)
            sentences.append(language.gettext("At an assembly, it is %(time)s at most.", time=room))
        sentences.append(language.gettext("If our statutes require a fixed end, set the number of extensions to 0."))
    return " ".join(sentences)


def describe_changes(
    council: Council, names: PeopleNames, old: Charter, new: Charter, language: Language
) -> list[RuleChange]:
    """Return the changed rules with names, and with notes such as `That is 3 of us, instead of 5`.

    The notes count today's members, so leave them out for a change that is already decided.
    """
    return [
        change._replace(note=_describe_figures(council, names, old, new, change.rule[0], language))
        for change in word_changes(old, new, language, partial(get_name, names))
    ]


def _describe_figures(
    council: Council, names: PeopleNames, old: Charter, new: Charter, field: str, language: Language
) -> str:
    if field == "durations.extensions":
        return explain_extensions(new, language)
    if field == "endorsement.threshold":
        both = count_majorities(new, list_voting_communes(council, names), language)
        return "" if both is None else f"{both.describe(language)}. {both.blockers}".strip()
    before = count_needed(council, old, field)
    after = count_needed(council, new, field)
    if after is None:
        return ""
    if before is None or before.number == after.number:
        if language.has_full_dates:
            return language.gettext("%(needed)s of %(of)s", needed=after.number, of=after.of)
        return language.gettext("Today %(needed)s of %(of)s", needed=after.number, of=after.of)
    return language.gettext("That is %(after)s of us, instead of %(before)s", after=after.number, before=before.number)


def list_warnings(council: Council, old: Charter, new: Charter, language: Language) -> list[str]:
    """List what a council risks with a change. Show these in bold above the button."""
    members = council.coming().members.values()
    voters = sum(member.has_vote for member in members)
    warnings = list_charter_warnings(old.data(), new.data(), voters, language)
    warnings += list_upgrade_costs(old.behaviour, new.behaviour, language, has_seats=bool(council.head.seats))
    if new.size != old.size and (conflict := describe_size_conflict(council, new.size.min, new.size.max, language)):
        warnings.append(conflict)
    if (
        new.assembly
        and new.assembly.quorum.needed(voters) == 1 < voters
        and new.assembly.of in (None, "heads")
        and (old.assembly is None or old.assembly.quorum != new.assembly.quorum)
    ):
        warnings.append(language.gettext("If only one member takes part in an assembly, that person can decide alone."))
    if council.head.seats and new.visibility == "public" != old.visibility:
        warnings.append(language.gettext("Anyone could then also read the names that delegates have given here."))
    if new.ballots.supporters > max(old.ballots.supporters, voters):
        warnings.append(language.gettext("We are fewer than that, so no one could start a vote."))
    return warnings


def describe_size_conflict(council: Council, least: int, most: int, language: Language) -> str:
    """Say that a charter for `least` to `most` members would lapse, or return an empty text if it would not."""
    members = len(council.coming().members)
    if least <= members <= most:
        return ""
    return language.gettext(
        "This cannot take effect with our present number of members, which is %(number)s.", number=members
    )


def list_consequences(
    council: Council, names: PeopleNames, old: Charter, new: Charter, language: Language
) -> list[str]:
    """List what follows from a change but is not in its sentences, such as what a newer version does differently."""
    behaviours = list_new_behaviours(old.rules, new.rules, has_seats=bool(council.head.seats))
    lines = [language.gettext(text) for text in behaviours]
    if new.secret and not old.secret:
        lines.append(describe_vote_observers(council, names, language))
    if new.check is not None and (old.check is None or old.check.council != new.check.council):
        lines.append(language.gettext("A text waits until the reviewer’s questions are answered."))
    if new.mandates and council.head.mandates and (old.mandates is None or old.mandates.term != new.mandates.term):
        lines.append(
            language.gettext("Sitting delegates keep their present term. The new length applies from the next one.")
        )
    if old.shares is not None and new.shares is None:
        lines.append(language.gettext("Each member then has one vote, whatever shares they had."))
    if old.assembly is not None and old.assembly != new.assembly:
        lines.append(language.gettext("Invitations to assemblies that were sent before this change become invalid."))
    return lines
