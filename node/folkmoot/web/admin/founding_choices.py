"""The charter that follows from a founder's choices, and its sentences under "How you will decide"."""

from itertools import product
from typing import Any, Final, NamedTuple

from folkmoot.engine.councils.voters_decide import build_voters_terms
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.motions.charter_sentences import Rule, word_charter
from folkmoot.views.messages.motions.lone_quorum import list_quorums_of_one
from folkmoot.web import hooks
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES, SECRET_RULES, Charter, create_charter

_MAIN_FIELDS: Final = frozenset(
    (f"rules.{SECRET_RULES}", f"rules.{ASSEMBLY_RULES}", "assembly.notice", "assembly.quorum", "assembly.second.quorum")
)
_TYPED_FIELDS: Final = ("name", "purpose", "size.")
"""The beginnings of the fields that depend on what the founder types."""


class FoundingSentence(NamedTuple):
    """A rule that a new council gets with some choices.

    is_main: whether it is shown without a press.
    choices: each as `kind/country/voters`, from the values of those fields in the form. Empty if it holds for all.
    """

    text: str
    is_main: bool
    is_bold: bool
    choices: list[str]


def find_founding_kinds() -> hooks.FoundingKinds | None:
    """Return the kinds of councils with assemblies, or None if this node lacks that feature."""
    return next(iter(hooks.founding_kinds.values), None)


def create_chosen_charter(name: str, kind: str, country: str, *, voters_decide: bool, **terms: Any) -> Charter:
    """Return the charter of a council that is founded in the browser. Raises `Refused` for an unknown kind.

    kind: empty for a council without assemblies.
    terms: more sections of the charter.
    """
    rules = [NEWEST_RULES, SECRET_RULES]
    offer = find_founding_kinds()
    if kind:
        if offer is None or kind not in offer.kinds:
            raise Refused("kind", "This kind of council is not offered here. Reload the page.")
        rules.append(ASSEMBLY_RULES)
        terms["assembly"] = offer.build_section(kind, country)
    return create_charter("commune", name, "", rules=rules, **terms, **(build_voters_terms() if voters_decide else {}))


def list_founding_sentences(language: Language) -> list[FoundingSentence]:
    """List the sentences of all charters that a founder can choose, in reading order."""
    offer = find_founding_kinds()
    kinds, countries = (offer.kinds, offer.countries) if offer else ({}, {})
    choices = list(product(("", *kinds), ("", *countries), ("", "decide")))
    found = dict[Rule, dict[str, FoundingSentence]]()
    order = list[Rule]()
    for kind, country, voters in choices:
        charter = create_chosen_charter("A council", kind, country, voters_decide=bool(voters))
        sentences = word_charter(charter, language)
        bold = list_quorums_of_one(charter)
        order = max(order, list(sentences), key=len)
        for rule, text in sentences.items():
            new = FoundingSentence(text, rule[0] in _MAIN_FIELDS, rule in bold, [])
            found.setdefault(rule, {}).setdefault(text, new).choices.append(f"{kind}/{country}/{voters}")
    ordered = list[FoundingSentence]()
    for rule in dict.fromkeys([*order, *found]):
        if rule[0].startswith(_TYPED_FIELDS):
            continue
        for sentence in found[rule].values():
            applies_always = len(sentence.choices) == len(choices)
            ordered.append(sentence._replace(choices=[]) if applies_always else sentence)
    return ordered
