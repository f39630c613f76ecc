"""The exception by which a story ends when it breaks a law."""

__all__ = ["Violation"]


class Violation(Exception):
    """A story has broken a law. law: its name, as in `laws.py`. detail: what was seen."""

    def __init__(self, law: str, detail: str) -> None:
        super().__init__(f"{law}: {detail}")
        self.law = law
