"""Format the minutes of a decision that members made by signing a proposal: one sheet, as text or HTML."""

from dataclasses import dataclass, replace

from node.formats.documents.minutes import (
    draw_rule,
    format_changes,
    format_heading,
    format_long_time,
    render_sheet,
    wrap_text,
)


@dataclass(frozen=True, slots=True)
class Resolution:
    """The content of the printable minutes of a decision that members made by signing a proposal, without a ballot.

    Times are in ms, and texts are plain text.

    council, purpose: the council's name and its stated purpose.
    mover, moved: who made the proposal, and when.
    assents: the names of those who agreed.
    entered: when the decision took effect.
    """

    council: str
    council_id: str
    purpose: str
    title: str
    decided: str
    """The decision of the council, as a sentence without its full stop."""
    text: str | None
    """The text that was adopted, or its beginning, if there is one."""
    mover: str
    moved: int
    reason: str | None
    assents: tuple[str, ...]
    threshold: str
    epoch: int
    epoch_digest: str
    entered: int
    motion: str
    endorsement: str | None
    """A sentence about the member councils' endorsement, if they have to endorse it before it is in force."""
    councils: tuple[str, ...]
    """The answer of each member council."""
    review: tuple[str, ...]
    """The questions of the reviewing council, and the answers to them."""

    ended: str | None = None
    """Why the decision is no longer in force, as a sentence without its full stop."""
    said: tuple[str, ...] = ()
    """Sentences about members who say that the decision affects them strongly, and about who carries it out."""
    details: bool = False
    """True if the sheet also has ids and digests."""
    changes: tuple[list[str], ...] = ()
    """The lines of each row of the effect."""
    effect_title: str = ""
    """The effect's title, which people read instead of `title` and `decided`."""

    def retitle(self, effect_title: str) -> "Resolution":
        """Return the sheet as people read it, headed by the effect's title."""
        title = f"Decided: {effect_title}" if self.endorsement is None and self.ended is None else effect_title
        return replace(self, title=title, effect_title=effect_title) if effect_title else self

    @property
    def headline(self) -> str:
        """The line below the title: `Decided: ...` or, if the title says that, when and by how many.

        If the decision is no longer in force, the line gives the reason, followed by `The decision was: ...`.
        """
        if self.effect_title and self.endorsement is None:
            return f"{self.ended}." if self.ended else f"{format_long_time(self.entered)}: {self.many} agreed."
        return f"Decided: {self.decided}." if self.ended is None else f"{self.ended}. The decision was: {self.decided}."

    @property
    def many(self) -> str:
        """The number of members who agreed to the decision, as text such as `3 members`."""
        return "1 member" if len(self.assents) == 1 else f"{len(self.assents)} members"

    @property
    def since(self) -> str:
        """The label for the decision's time on the sheet: "In force since" or "Decided on".

        It is the latter if the decision needs an endorsement or is no longer in force.
        """
        return "In force since" if self.endorsement is None and self.ended is None else "Decided on"

    @property
    def adopted(self) -> bool:
        """Whether the council adopted the decision on the sheet. Always True, since only decisions have minutes."""
        return True


def format_resolution_text(sheet: Resolution) -> str:
    """Format the minutes of a decision as plain text, 78 columns wide."""
    lines = [sheet.council.upper(), *([wrap_text(sheet.purpose, "", "")] if sheet.purpose else [])]
    lines += ["", draw_rule(), wrap_text(sheet.title, "", ""), wrap_text(sheet.headline, "", ""), draw_rule(), ""]
    if sheet.changes:
        lines += [format_heading("What changes"), *format_changes(sheet.changes), ""]
    if sheet.text:
        lines += [format_heading("What was adopted")]
        lines += [wrap_text(line, "    ", "    ") if line.strip() else "" for line in sheet.text.splitlines()]
        lines += [""]
    lines += [
        format_heading("How it was decided"),
        wrap_text(f"First proposed by {sheet.mover}, {format_long_time(sheet.moved)}."),
    ]
    if sheet.reason:
        lines += [wrap_text(f'"{sheet.reason}"', "  ", "  ")]
    lines += [
        wrap_text(f"{sheet.many} agreed. The charter requires {sheet.threshold}:"),
        wrap_text(", ".join(sheet.assents), "    ", "    "),
        wrap_text(f"{sheet.since} {format_long_time(sheet.entered)}."),
        *(wrap_text(line) for line in sheet.said),
        "",
        *_format_endorsement(sheet),
        format_heading("How to check it"),
        wrap_text(
            "Everyone who agreed has signed this. Any member can check the signatures on their computer: moot verify"
        ),
    ]
    if sheet.details:
        lines += [f"  Epoch   {sheet.epoch}, {sheet.epoch_digest}", f"  Motion  {sheet.motion}"]
    return "\n".join(lines) + "\n"


def _format_endorsement(sheet: Resolution) -> list[str]:
    if sheet.endorsement is None:
        return []
    return [
        format_heading("Member councils that agree"),
        wrap_text(sheet.endorsement),
        *(wrap_text(line, "    ", "      ") for line in sheet.councils),
        *(wrap_text(line) for line in sheet.review),
        "",
    ]


def format_resolution_html(sheet: Resolution) -> str:
    """Format the minutes of a decision as an HTML page for A4 paper that loads nothing from elsewhere."""
    return render_sheet("resolution.html", sheet)
