"""Say what a newer version of the protocol's rules, or allowing secret votes, would mean for a council."""

from collections.abc import Callable
from typing import Any, Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.ballots.secret_ballots import format_secrecy_option, list_teller_administrators
from folkmoot.views.messages.motions.rule_upgrade import SHARED_VOTE_COUNCIL, SHARED_VOTE_FEDERATION
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SHARES_RULES
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.rules import Rules, get_rules

_Behaviour = tuple[Callable[[Rules], bool], str]
_BEHAVIOUR_TEXTS: Final[tuple[_Behaviour, ...]] = (
    (
        lambda rules: rules.rights_change_at_decision,
        gettext_noop("Decisions take effect when we make them, not when a computer receives them."),
    ),
    (
        lambda rules: rules.ballots_follow_roll,
        gettext_noop("People who have left are no longer counted, either for or against."),
    ),
    (
        lambda rules: rules.removals_count_the_member,
        gettext_noop(
            "Anyone we ask to leave is counted too, as not agreeing. All the others together are always enough."
        ),
    ),
    (
        lambda rules: rules.timely_votes_always_count,
        gettext_noop(
            "If the counting computer is off when voting ends, voting is extended once, and then the votes are counted."
        ),
    ),
    (
        lambda rules: rules.erased_texts_never_adopted,
        gettext_noop("A text that its author has deleted can no longer be approved."),
    ),
    (
        lambda rules: rules.silence_confirms_entries,
        gettext_noop(
            "If someone records that you received help or money, it counts after three days unless someone objects. Earlier entries do not change."
        ),
    ),
    (
        lambda rules: rules.twins_count_together,
        gettext_noop("People who ask for the same thing separately are counted together."),
    ),
    (
        lambda rules: rules.one_door,
        gettext_noop(
            "Changing our members, their recovery words, our rules or the counting computers needs more than half of today’s members, even if a counting computer lies. If our rules need fewer to let someone join, that stays."
        ),
    ),
    (
        lambda rules: rules.one_door,
        gettext_noop(
            "A vote only counts if it asked more than half of today’s members. A winner with too few votes does not get the role, and we have to confirm a lot among a few."
        ),
    ),
    (
        lambda rules: rules.delegates_only_propose,
        gettext_noop(
            "Where communes have the last word on texts, they also have it on members, rules and counting computers. Their delegates only propose."
        ),
    ),
    (
        lambda rules: rules.entries_have_twins,
        gettext_noop("If a phone sends an entry in our accounts again after a restore, it counts only once."),
    ),
    (
        lambda rules: rules.closings_by_author,
        gettext_noop("Only the author of a text can make it close a period of our accounts."),
    ),
)
"""The behaviours that members are told about when a newer version of the rules brings them, with their sentences."""
_TEXTS_WITHOUT_SEATS: Final[tuple[_Behaviour, ...]] = (
    (
        lambda rules: rules.sole_teller_can_lapse,
        gettext_noop(
            "If our only counting computer is cut off during an assembly’s vote, and the missing votes could reverse the result, the vote has to be repeated."
        ),
    ),
    (
        lambda rules: rules.answers_lead,
        gettext_noop(
            "Until we decide how to answer a federation, the answer that leads among us counts as our vote there. That does not apply to changes of the federation’s members, rules or counting computers."
        ),
    ),
    (
        lambda rules: rules.mandates_continue_term,
        gettext_noop("Adding a substitute, or giving a delegate a new key, uses up none of the delegate’s terms."),
    ),
    (lambda rules: rules.answers_tallied, SHARED_VOTE_COUNCIL),
)
"""The same for a council of people."""
_TEXTS_WITH_SEATS: Final[tuple[_Behaviour, ...]] = (
    (
        lambda rules: rules.answers_follow_question,
        gettext_noop(
            "Where communes have the last word, they also decide the answer to a yes-or-no vote in a larger federation. If more than half of them give the same answer in time, the delegates cannot withhold or outvote it."
        ),
    ),
    (
        lambda rules: rules.ballots_accept_rescues,
        gettext_noop(
            "If communes lose their counting computers, the delegates can accept the new ones by a vote, even if too few communes are left to approve. The switch has to come before such a loss, which could block it too."
        ),
    ),
    (
        lambda rules: rules.leads_count,
        gettext_noop(
            "In a federation, a commune’s leading answer counts as its vote, unless it has decided another. That does not apply to changes of the federation’s members, rules or counting computers."
        ),
    ),
    (lambda rules: rules.tallies_count, SHARED_VOTE_FEDERATION),
)
"""The same for a federation."""
_COMMUNES_UPDATE: Final = gettext_noop(
    "Every commune needs the latest version of Folkmoot on its computers, but keeps its own rules. With an older version, it still decides its own matters, but cannot take part in the federation until it updates."
)
_BEHAVIOUR_TEXTS_BY_RULE: Final[dict[str, _Behaviour]] = {
    ASSEMBLY_RULES: (
        lambda rules: rules.assemblies_convened,
        gettext_noop(
            "In assemblies that are called from now on, a candidate needs more yes than no, and an election only replaces the people whom the invitation names. Only the assembly can decide on a text that is on its agenda."
        ),
    ),
    SHARES_RULES: (
        lambda rules: rules.shares_need_majority,
        gettext_noop(
            "Changing our rules or shares, removing someone and giving someone new recovery words also need more than half of the shares. So does letting in someone who gets a share."
        ),
    ),
}
"""The same for behaviours that only matter to a council whose charter lists a certain rule."""


def list_new_behaviours(old_rules: Any, new_rules: Any, *, has_seats: bool) -> list[str]:
    """List what changes for a council that adopts newer versions of the protocol's rules, in sentences.

    old_rules, new_rules: the old and the new value of the charter's field `rules`.
    has_seats: whether the council is a federation.
    """
    if not (isinstance(old_rules, list) and isinstance(new_rules, list)):
        return []
    old = get_rules(old_rules)
    new = get_rules(new_rules)
    texts = [
        *_BEHAVIOUR_TEXTS,
        *(_TEXTS_WITH_SEATS if has_seats else _TEXTS_WITHOUT_SEATS),
        *(_BEHAVIOUR_TEXTS_BY_RULE[rule] for rule in _BEHAVIOUR_TEXTS_BY_RULE if rule in new_rules),
    ]
    lines = [text for applies, text in texts if applies(new) and not applies(old)]
    if has_seats and new.answers_follow_question and new.ticket_version > old.ticket_version:
        lines.append(_COMMUNES_UPDATE)
    return lines


def describe_vote_observers(council: Council, names: PeopleNames, language: Language) -> str:
    """Say who could see how each member votes in secret ballots, with the present tellers."""
    link = council.branch.links[-1]
    openers = list_teller_administrators(names, link, [teller.key for teller in link.tellers])
    observers = format_secrecy_option(openers, council.charter.profile().q, language)
    return language.gettext(
        "Who can see how we voted? %(who)s. On phones, whoever runs the server could also find out.", who=observers
    )
