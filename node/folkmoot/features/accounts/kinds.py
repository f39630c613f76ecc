"""How the node treats the operations of the accounts."""

from typing import Final

from folkmoot import kind_hooks

KIND_RULES: Final = kind_hooks.kind_rules.provide(
    kind_hooks.KindRules(
        repeatable_groups=("book",),
        unrepeatable=("book.close", "book.until", "book.even"),
        names={"book.entry": "an entry about money or hours", "book.bill": "a bill"},
    )
)
