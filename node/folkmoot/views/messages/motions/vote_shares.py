"""Tell whoever starts a vote that it needs fewer people than the charter's share for a motion."""

from collections.abc import Mapping
from typing import Any, Final

from folkmoot.formats.i18n.english import Language
from folkmoot.views.messages.motions.charter_sentences import format_share, is_admission_easier_by_vote, word_rule
from folkmoot_protocol.council.charter import MAJORITY_MATTERS, Charter
from folkmoot_protocol.council.epoch.motions import MATTERS_BY_EFFECT

_MATTERS_BY_KIND: Final = {
    effect.__struct_config__.tag: matter  # type: ignore[attr-defined]  # Each effect is a `Struct`.
    for effect, matter in MATTERS_BY_EFFECT.items()
}


def describe_both_shares(charter: Charter, matter: str, language: Language) -> str:
    """Say what a decision takes with and without a vote. Empty unless a motion needs more than a majority.

    matter: a key of the charter's thresholds. The result is also empty if its share holds in a vote.
    """
    threshold = charter.thresholds[matter]
    share = [threshold.sort, threshold.a, threshold.b]
    if matter in MAJORITY_MATTERS or 2 * threshold.a <= threshold.b:
        return ""
    if matter != "admission":
        return language.gettext(
            "Without a vote, this takes %(share)s. In a vote, a majority of those who take part can be enough.",
            share=format_share(share, language),
        )
    if not is_admission_easier_by_vote(charter, share):
        return ""
    return word_rule(("thresholds.admission", ""), share, language, charter=charter)


def describe_effect_shares(charter: Charter, effect: Mapping[str, Any], language: Language) -> str:
    """Do what `describe_both_shares` does, for an effect as plain data. Empty for an election, which has no motion."""
    matter = "adoption" if effect.get("handed") is False else _MATTERS_BY_KIND.get(str(effect.get("kind")))
    return "" if matter is None else describe_both_shares(charter, matter, language)
