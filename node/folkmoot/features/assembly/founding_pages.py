"""The kinds of councils with assemblies, from which a founder can choose."""

from typing import Any

from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.web import hooks


def _build_section(kind: str, country: str) -> dict[str, Any]:
    return build_assembly_rules(SUGGESTED_RULES.get(f"{kind}-{country}", SUGGESTED_RULES["other"]))


FOUNDING_KINDS = hooks.founding_kinds.provide(
    hooks.FoundingKinds(
        kinds={
            "coop": gettext_noop("Co-op"),
            "association": gettext_noop("Association"),
            "owners": gettext_noop("Flat owners"),
            "other": gettext_noop("Another kind"),
        },
        countries={
            "at": gettext_noop("Austria"),
            "gb": gettext_noop("Britain"),
            "de": gettext_noop("Germany"),
            "es": gettext_noop("Spain"),
        },
        build_section=_build_section,
    )
)
