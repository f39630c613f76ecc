"""How the node treats the operations of lists."""

from typing import Final

from folkmoot import kind_hooks

KIND_RULES: Final = kind_hooks.kind_rules.provide(kind_hooks.KindRules(repeatable_groups=("list",)))
