"""The versions of the rules, and what each of them changes.

Code asks for a behaviour, as in `charter.behaviour.program_keys`, and never for a version. A released version is
final: one changed value would split its councils. To add a version, add a row to the table, and a field for each new
behaviour, with the default that all older versions have. The numbers in brackets are sections of the specification:
the one that states a behaviour, and the one in the appendix about the last version without it.
"""

from collections.abc import Container, Iterable, Mapping
from dataclasses import dataclass, replace
from types import MappingProxyType
from typing import Final

__all__ = [
    "CHOOSABLE_RULES",
    "FEDERATION_RULES",
    "FIRST_RULES",
    "NEWEST_RULES",
    "RETIRED_RULES",
    "RULES_BY_VERSION",
    "VERSIONS",
    "Rules",
    "choose_rules",
    "get_rules",
    "may_choose_rules",
    "with_version",
]


@dataclass(frozen=True, slots=True, kw_only=True)
class Rules:
    """The behaviour of a council under one version of the rules."""

    version: str
    """The name that a charter lists in its `rules` (6)."""
    ticket_version: int
    """The first field of the council's tickets, by which a program that is too old recognizes them (12)."""

    minimum_of_all_members: bool = False
    """A change of who decides needs enough of all members, including absent ones (7.7; A.1)."""

    decisions_in_sequence: bool = False
    """Decisions take effect one by one, before an epoch confirms them, and each ends the assents to other motions on
    its subject (7.6, 7.11; A.2).
    """
    ballots_protect_texts: bool = False
    """An author cannot erase a text that is being voted on (7.10; A.2)."""
    tellers_omit_former_voters: bool = False
    """Tellers do not list votes by replaced keys, or by people who knew that they had left (10.2; A.2)."""
    empty_classes_ignored: bool = False
    """If each class has a say, one without members does not prevent a ballot (10.1; A.2)."""

    ballots_follow_roll: bool = False
    """A ballot asks those who join while it runs, and not those who leave. Closes list both (10.2; A.3)."""
    newcomers_count_only_if_assenting: bool = False
    """Members who join or return in the epoch that decides a motion do not raise its threshold (7.7; A.3)."""
    removals_count_the_member: bool = False
    """The member to be removed counts as someone who does not agree (7.7; A.3)."""
    supporters_must_be_members: bool = False
    """People who have left no longer count as supporters of a decision (7.11; A.3)."""
    assents_need_enrolled_device: bool = False
    """Motions and assents have no effect once their author has left or their device is revoked (7.6; A.3)."""
    votes_against_ignore_matter: bool = False
    """A vote against a text ends the voter's assents to it, whatever `matter` they name (7.11; A.3)."""
    rights_change_at_decision: bool = False
    """Rights in the book begin and end with the decision, and not with its epoch (5; A.3)."""
    treasurer_reverses_charges: bool = False
    """One treasurer can reverse an entry that needed no one else (5; A.3)."""
    treasurer_confirms_for_former_members: bool = False
    """A treasurer confirms money in place of someone who has left (5; A.3)."""
    adoptions_apply_in_order: bool = False
    """Lists of shifts and closed periods that one epoch adopts apply in the order of its effects (5; A.3)."""

    timely_votes_always_count: bool = False
    """A ballot whose end the tellers miss is extended once, and then counted (10.2; A.4)."""
    erased_texts_never_adopted: bool = False
    """A motion does not adopt a text that its author erased without knowing of the decision (7.10; A.4)."""
    silence_confirms_entries: bool = False
    """An entry counts if no one disputes it for three days (5; A.4)."""
    program_keys: bool = False
    """A member can give a program a key that may only write some kinds of operation (7.12; A.4)."""
    assemblies_possible: bool = False
    """The charter may allow general assemblies (18.1; A.4)."""

    twins_count_together: bool = False
    """The assents to motions with equal effects are counted together (7.7; A.5)."""
    shares_need_majority: bool = False
    """Where members have shares, a change of the charter, a removal or new keys also need more than half of all shares
    (18.9; A.5).
    """
    assemblies_convened: bool = False
    """Assemblies are called by `assembly.convene`, and no longer by `assembly.call` (18.2; A.5)."""

    one_door: bool = False
    """Every decided effect is checked against the present roll, however it was decided (7.2; A.6)."""
    delegates_only_propose: bool = False
    """With `endorsement`, every effect waits for the member councils, and no ballot can silence them (15.6; A.6)."""
    riders_known_to_all: bool = False
    """A list of shifts or a closing must precede every counted assent, and a call that fixes its text (5; A.6)."""
    resumes_seats: bool = False
    """A council that has lost epochs keeps its seats by the effect `resume` (15.2, 15.4; A.6)."""
    arguments_travel: bool = False
    """A `talk.pass` has an effect, and carriers have standing for it (5; A.6)."""

    answers_follow_question: bool = False
    """A council's answer to a question from above is its vote in every ballot that instructs on it (15.6; A.7)."""
    ballots_accept_rescues: bool = False
    """A ballot's `believe` does not wait if the people on the seat's latest roll chose the tellers (15.6; A.7)."""
    tellers_start_answers: bool = False
    """A teller may open the standard ballot on an answer to a question from above (15.6; A.7)."""

    answers_lead: bool = False
    """Until a council decides how it votes above, it records the answer that leads among its members (7.13; A.8)."""
    leads_count: bool = False
    """A member council's lead is its vote, except in a ballot that needs decisions (15.4, 15.6; A.8)."""
    sole_teller_can_lapse: bool = False
    """An assembly's vote lapses if the last close of its only teller does not ask for the count (10.2; A.8)."""
    mandates_continue_term: bool = False
    """A mandate with the present one's times and first delegate begins no new term (15.3; A.8)."""
    entries_have_twins: bool = False
    """An entry or a bill that its key has signed again, as after a restore, is still the same one (5; A.8)."""
    closings_by_author: bool = False
    """Only the author of a version can attach a `book.close` to it (5; A.8)."""

    tellers_recount: bool = False
    """A teller can have the answers to a question from above counted again, as they stand now (7.14; A.9)."""
    answers_tallied: bool = False
    """Such a count can record a tally, which shares the council's vote among its members' lists (7.14; A.9)."""
    tallies_count: bool = False
    """A member council's tally is its vote wherever a lead could be (15.4; A.9)."""


_V1: Final = Rules(version="folkmoot/1", ticket_version=1)
_V2: Final = replace(_V1, version="folkmoot/2", ticket_version=2, minimum_of_all_members=True)
_V3: Final = replace(
    _V2,
    version="folkmoot/3",
    ticket_version=3,
    decisions_in_sequence=True,
    ballots_protect_texts=True,
    tellers_omit_former_voters=True,
    empty_classes_ignored=True,
)
_V4: Final = replace(
    _V3,
    version="folkmoot/4",
    ticket_version=4,
    ballots_follow_roll=True,
    newcomers_count_only_if_assenting=True,
    removals_count_the_member=True,
    supporters_must_be_members=True,
    assents_need_enrolled_device=True,
    votes_against_ignore_matter=True,
    rights_change_at_decision=True,
    treasurer_reverses_charges=True,
    treasurer_confirms_for_former_members=True,
    adoptions_apply_in_order=True,
)
_V5: Final = replace(
    _V4,
    version="folkmoot/5",
    ticket_version=5,
    timely_votes_always_count=True,
    erased_texts_never_adopted=True,
    silence_confirms_entries=True,
    program_keys=True,
    assemblies_possible=True,
)
_V6: Final = replace(
    _V5,
    version="folkmoot/6",
    ticket_version=6,
    twins_count_together=True,
    shares_need_majority=True,
    assemblies_convened=True,
)
_V7: Final = replace(
    _V6,
    version="folkmoot/7",
    ticket_version=7,
    one_door=True,
    delegates_only_propose=True,
    riders_known_to_all=True,
    resumes_seats=True,
    arguments_travel=True,
)
_V8: Final = replace(
    _V7,
    version="folkmoot/8",
    ticket_version=8,
    answers_follow_question=True,
    ballots_accept_rescues=True,
    tellers_start_answers=True,
)
_V9: Final = replace(
    _V8,
    version="folkmoot/9",
    ticket_version=9,
    answers_lead=True,
    leads_count=True,
    sole_teller_can_lapse=True,
    mandates_continue_term=True,
    entries_have_twins=True,
    closings_by_author=True,
)
_V10: Final = replace(
    _V9, version="folkmoot/10", ticket_version=10, tellers_recount=True, answers_tallied=True, tallies_count=True
)
_TABLE: Final = (_V1, _V2, _V3, _V4, _V5, _V6, _V7, _V8, _V9, _V10)

RULES_BY_VERSION: Final[Mapping[str, Rules]] = MappingProxyType({rules.version: rules for rules in _TABLE})
"""All versions, the oldest first."""
VERSIONS: Final = frozenset(RULES_BY_VERSION)
FIRST_RULES: Final = _TABLE[0].version
"""The version that every program knows."""
NEWEST_RULES: Final = _V10.version
"""The version that new councils get, and that existing ones are offered."""
FEDERATION_RULES: Final = NEWEST_RULES
"""The version that new federations get."""
CHOOSABLE_RULES: Final = tuple(rules.version for rules in _TABLE if rules.one_door)
"""The versions that a council can be founded with, or move to."""
RETIRED_RULES: Final = frozenset(rules.version for rules in _TABLE if not rules.one_door)
"""The versions under which a minority can take over."""


def get_rules(names: Container[object]) -> Rules:
    """Return the newest version that a charter's `rules` name, or the first version if they name none."""
    return next((rules for rules in reversed(_TABLE) if rules.version in names), _TABLE[0])


def choose_rules(*, is_federation: bool) -> str:
    """Return the version that a new council gets, depending on whether it is founded for councils."""
    return FEDERATION_RULES if is_federation else NEWEST_RULES


def may_choose_rules(names: Container[object], *, present: Container[object]) -> bool:
    """Return whether a council whose charter has the `rules` in `present` is offered one with `names`."""
    return get_rules(names).version in (get_rules(present).version, *CHOOSABLE_RULES)


def with_version(names: Iterable[str], version: str) -> list[str]:
    """Return a charter's `rules` with `version` in place of the old one. Names that are not versions stay."""
    return [version, *(name for name in names if name not in VERSIONS)]
