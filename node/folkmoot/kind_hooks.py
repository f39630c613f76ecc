"""The hook through which features say how commands and pages treat their kinds of operations."""

from collections.abc import Mapping
from typing import Final, NamedTuple

from folkmoot.support.hook_registry import ValueHook


class KindRules(NamedTuple):
    """How the node treats a feature's kinds of operations, such as `quick.say`.

    repeatable_groups: the groups, such as `quick`, whose operations phones submit again after a restore from backup.
    unrepeatable: the exceptions to that, which are about the exact state at the time when they were signed.
    sorted_groups: the groups whose bodies have lists that are sorted by id, and so change order when they are repeated.
    always_accepted: the kinds that a hosted council accepts like votes, even if its quota is used up.
    program_work: a word for `moot device program --may` -> the kinds that the program may then sign.
    hidden_by: a kind that `moot hide` accepts -> the kind that asks to hide it.
    names: a kind -> what commands call it, such as `a bill`.
    """

    repeatable_groups: tuple[str, ...] = ()
    unrepeatable: tuple[str, ...] = ()
    sorted_groups: tuple[str, ...] = ()
    always_accepted: tuple[str, ...] = ()
    program_work: Mapping[str, tuple[str, ...]] = {}
    hidden_by: Mapping[str, str] = {}
    names: Mapping[str, str] = {}


kind_rules: Final = ValueHook[KindRules]("kinds", "KIND_RULES")
"""How the node treats the feature's operations."""
