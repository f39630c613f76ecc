"""How the node treats the operations of plans."""

from typing import Final

from node import hooks

KIND_RULES: Final = hooks.kind_rules.provide(hooks.KindRules(repeatable_groups=("plan",)))
