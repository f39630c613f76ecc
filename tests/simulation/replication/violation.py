"""The error with which a history fails."""


class BrokenLaw(AssertionError):
    """Raised if a history breaks one of the laws that README.md lists."""

    def __init__(self, law: str, detail: str) -> None:
        super().__init__(f"{law}: {detail}")
        self.law = law
