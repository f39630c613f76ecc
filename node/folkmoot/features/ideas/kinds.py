"""How the node treats the operations of idea questions."""

from typing import Final

from folkmoot import kind_hooks

KIND_RULES: Final = kind_hooks.kind_rules.provide(
    kind_hooks.KindRules(
        repeatable_groups=("topic",),
        sorted_groups=("topic",),
        hidden_by={"topic.idea": "topic.hide"},
        always_accepted=("topic.mark",),
        names={"topic.idea": "an idea"},
    )
)
