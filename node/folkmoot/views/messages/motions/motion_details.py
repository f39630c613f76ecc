"""What follows from a motion beyond its title and rows, and how many have to agree to it."""

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.assembly_rules import describe_share_risk
from folkmoot.views.messages.federation.admission_terms import list_admission_terms
from folkmoot.views.messages.federation.head_counts import HEAD_NOTICE
from folkmoot.views.messages.federation.majorities import describe_applicant_share
from folkmoot.views.messages.federation.matters import list_matter_consequences
from folkmoot.views.messages.federation.rival_histories import list_rival_warnings
from folkmoot.views.messages.members.consequences import list_leaving_consequences, list_parting_warnings
from folkmoot.views.messages.motions.charter_notes import list_consequences, list_warnings
from folkmoot.views.messages.motions.council_formats import find_charter
from folkmoot.views.messages.motions.effect_formats import read_charter
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.tellers import describe_handover
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.motions import MotionCount
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operations.kinds import CharterChange, Effect, Rekey, Remove, SetShares, TellersChange
from folkmoot_protocol.council.operations.seats import HandUp, Instruct, Join, Part, SeatChild


def preview_assent_count(council: Council, effect: Effect) -> MotionCount:
    """Count how many members, out of how many, would have to agree to a change (`effect`) if it were proposed now."""
    return council.count(Motion(b"", council.head.number, effect, {}))


def describe_open_motion(council: Council, names: PeopleNames, id: bytes) -> list[str]:
    """Return the result of `list_motion_consequences` for the open motion `id`. Empty for any other id."""
    motion = council.pending().motions.get(id)
    return [] if motion is None else list_motion_consequences(council, names, motion.effect, names.language)


def list_motion_consequences(council: Council, names: PeopleNames, effect: object, language: Language) -> list[str]:
    """Return the warnings and consequences that go below the rows of an effect, and do not repeat them.

    effect: the change that the motion proposes.
    """
    match effect:
        case Remove(membership):
            return [warning.words for warning in list_leaving_consequences(council, names, membership, voluntary=False)]
        case Rekey(membership=membership):
            name = names.person(membership).name
            return [language.gettext("Only say yes if %(name)s has told you so in person or on the phone.", name=name)]
        case CharterChange(charter, replaces) if (new := read_charter(charter)) is not None:
            old = find_charter(council, replaces) or council.charter
            return [*list_warnings(council, old, new, language), *list_consequences(council, names, old, new, language)]
        case Join(parent):
            return describe_joining(names.council(parent), language)
        case Part(parent):
            return list_parting_warnings(council, names, parent)
        case SeatChild(application):
            warnings = list_rival_warnings(council, names, application)
            terms = [] if application in council.branch.people else list_admission_terms(council, names)
            return [*warnings, *describe_applicant_share(council, names, application), *terms]
        case HandUp():
            return list_matter_consequences(council, names.council(effect.parent), effect, language)
        case TellersChange(profile, tellers) if len(tellers) > 1:
            return describe_handover(council.head.profile, profile, language)
        case TellersChange(profile):
            return [
                language.gettext(
                    "It counts our votes and puts our decisions into effect, so it has to be on. It decides nothing itself."
                ),
                *describe_handover(council.head.profile, profile, language),
            ]
        case Instruct() if not council.head.seats:
            return [language.gettext(HEAD_NOTICE)]
        case SetShares():
            return [*filter(None, [describe_share_risk(council, language)])]
        case _:
            return []


def describe_joining(name: str, language: Language) -> list[str]:
    """Return sentences that tell members what follows if their council joins the parent council called `name`."""
    return [
        language.gettext("We choose who represents us in %(council)s, and tell them how to vote.", council=name),
        language.gettext("We can leave at any time, and no one there has to agree."),
    ]
