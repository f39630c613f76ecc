"""How the node treats the operations of meetings."""

from typing import Final

from folkmoot import kind_hooks

KIND_RULES: Final = kind_hooks.kind_rules.provide(
    kind_hooks.KindRules(
        repeatable_groups=("meet",),
        unrepeatable=("meet.attest",),
        program_work={"minutes": ("meet.note", "meet.point")},
        hidden_by={"meet.note": "talk.hide"},
        names={"meet.call": "a meeting", "meet.point": "an item on an agenda", "meet.note": "a note in the minutes"},
    )
)
